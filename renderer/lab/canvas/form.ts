/**
 * The forms in which a node is drawn on the canvas, from most to least detail: a `card` with all details, a `small`
 * card, a one-line `tile` with an icon and the name, and a `cell` that is only an icon.
 */
export type NodeForm = 'card' | 'small' | 'tile' | 'cell';

/** A width and a height, in CSS pixels or in world units. A world unit is one CSS pixel at a zoom of 100 %. */
export interface BoxSize {
  readonly width: number;
  readonly height: number;
}

/** The full size of each form, in CSS pixels. */
export const sizeByForm: Readonly<Record<NodeForm, BoxSize>> = {
  card: { width: 320, height: 112 },
  small: { width: 208, height: 84 },
  tile: { width: 96, height: 28 },
  cell: { width: 14, height: 14 },
};

/** What a lab with instances adds to the height of a card, in CSS pixels: a row of chips, and maybe a footer. */
export const addedHeights = { card: 32, small: 28, smallWithFooter: 52 };

/** The width to which each form can be squeezed, in CSS pixels. Its height never shrinks. */
export const minWidthByForm: Readonly<Record<NodeForm, number>> = { card: 264, small: 160, tile: 88, cell: 14 };

const formsByDetail = ['card', 'small', 'tile', 'cell'] as const;
const maxNodes: Readonly<Record<NodeForm, number>> = { card: 6, small: 24, tile: 80, cell: Infinity };

/** Lists the forms allowed for this number of nodes, from most to least detail. */
export function listAllowedForms(nodeCount: number): readonly NodeForm[] {
  return formsByDetail.filter((form) => nodeCount <= maxNodes[form]);
}

/** Whether a form is a card, full-size or small. */
export const isCardForm = (form: NodeForm): boolean => form === 'card' || form === 'small';

/**
 * Returns the factor by which a form is scaled to fill a node's box. The box is the same at every zoom, so zooming
 * neither moves a line nor makes the browser lay out the nodes again.
 * @param addedHeight the part of the box's height that is for instances
 */
export const getFormScale = (form: NodeForm, box: BoxSize, addedHeight = 0): number =>
  Math.min(
    box.width / minWidthByForm[form],
    box.height / (sizeByForm[form].height + (isCardForm(form) ? addedHeight : 0)),
  );

const minTextScale = 0.85;

/** Returns the most detailed form whose text is readable in a node's box at this zoom, where 1 is 100 %. */
export const chooseNodeForm = (box: BoxSize, zoom: number, addedHeight = 0): NodeForm =>
  formsByDetail.find((form) => getFormScale(form, box, addedHeight) * zoom >= minTextScale) ?? 'cell';
