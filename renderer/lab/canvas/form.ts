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

/** The full size of each form on the screen, in CSS pixels. It does not change with the zoom. */
export const sizeByForm: Readonly<Record<NodeForm, BoxSize>> = {
  card: { width: 320, height: 112 },
  small: { width: 208, height: 84 },
  tile: { width: 96, height: 28 },
  cell: { width: 14, height: 14 },
};

/**
 * The *pitch* of a layout that is spaced for each form: the distance between the centres of neighbours, in world units.
 * Unlike the nodes, it shrinks on the screen as the user zooms out.
 */
export const pitchByForm: Readonly<Record<NodeForm, BoxSize>> = {
  card: { width: 372, height: 208 },
  small: { width: 232, height: 148 },
  tile: { width: 108, height: 40 },
  cell: { width: 24, height: 24 },
};

/** Margin of a layout at the left and right, in world units. */
export const sideMargin = 16;

/**
 * The least room that each form needs, in CSS pixels. With less, the next smaller form is used. A node can be squeezed
 * to this `width`, which is 75, 45 or 25 % of a card's pitch, minus `minGap`. Its height never shrinks, so `height` is
 * the node's full height plus a gap between rows.
 */
const minRoom: Readonly<Record<NodeForm, BoxSize>> = {
  card: { width: 263, height: 130 },
  small: { width: 152, height: 92 },
  tile: { width: 85, height: 32 },
  cell: { width: 0, height: 0 },
};

const minGap: Readonly<Record<NodeForm, number>> = { card: 16, small: 14, tile: 8, cell: 4 };

/** Returns the minimum width of a form, in CSS pixels. */
export const getMinFormWidth = (form: NodeForm): number => minRoom[form].width;
/** Returns the minimum gap between neighbours of a form, in CSS pixels. */
export const getFormGap = (form: NodeForm): number => minGap[form];

/** The least free space between a node and the two edges of the layout together, in CSS pixels. */
const edgeGapPx = 24;
const formsByDetail = ['card', 'small', 'tile', 'cell'] as const;

/** Maximum number of nodes for each form. */
const maxNodes: Readonly<Record<NodeForm, number>> = { card: 6, small: 24, tile: 80, cell: Infinity };

/** Lists the forms allowed for this number of nodes, from most to least detail. */
export function listAllowedForms(nodeCount: number): readonly NodeForm[] {
  return formsByDetail.filter((form) => nodeCount <= maxNodes[form]);
}

/**
 * Returns the most detailed form that fits between its neighbours at this zoom. Text does not shrink with the zoom, so
 * that it stays readable; the form changes instead.
 * @param pitch the layout's distance between centres, in world units
 * @param zoom 1 is 100 %
 */
export function chooseNodeForm(pitch: BoxSize, zoom: number): NodeForm {
  const width = pitch.width * zoom;
  const height = pitch.height * zoom;
  for (const form of formsByDetail) {
    if (width >= minRoom[form].width + minGap[form] && height >= minRoom[form].height) return form;
  }
  return 'cell';
}

/**
 * Returns the size of a node on the screen in CSS pixels. When zoomed out, a node gets narrower than its form's full
 * size, down to the form's minimum width.
 * @param layout `baseForm` is the form that the layout was spaced for, and `spacePerNode` is the part of its pitch that
 *   a node may fill, in world units
 */
export function getNodeScreenSize(
  form: NodeForm,
  layout: { readonly baseForm: NodeForm; readonly spacePerNode: BoxSize },
  zoom: number,
): BoxSize {
  const fullSize = sizeByForm[form];
  const maxWidthBetweenNeighbours = layout.spacePerNode.width * zoom - minGap[form];
  // The layout's edges lie `sideMargin` beyond its outermost nodes, and move inwards as the user zooms out. This limit
  // only applies to the form that the layout was spaced for.
  const widthWithMarginsPx = (fullSize.width + 2 * sideMargin) * zoom;
  const maxWidthWithinEdges = form === layout.baseForm ? widthWithMarginsPx - edgeGapPx : Infinity;
  const width = Math.max(minRoom[form].width, Math.min(fullSize.width, maxWidthBetweenNeighbours, maxWidthWithinEdges));
  return { width: Math.round(width), height: fullSize.height };
}
