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

/** Size of each form on the screen in CSS pixels. */
export const sizeByForm: Readonly<Record<NodeForm, BoxSize>> = {
  card: { width: 320, height: 112 },
  small: { width: 208, height: 84 },
  tile: { width: 96, height: 28 },
  cell: { width: 14, height: 14 },
};

/** The pitch of each form: the distance between the centres of neighbours, in world units. */
export const pitchByForm: Readonly<Record<NodeForm, BoxSize>> = {
  card: { width: 372, height: 208 },
  small: { width: 232, height: 148 },
  tile: { width: 108, height: 40 },
  cell: { width: 24, height: 24 },
};

/** Margin of a layout at the left and right, in world units. */
export const sideMargin = 16;

/**
 * The minimum size of each form in CSS pixels. With less room, the next smaller form is used. The widths are 75, 45 and
 * 25 % of a card's pitch, minus a gap.
 */
const minSize: Readonly<Record<NodeForm, BoxSize>> = {
  card: { width: 263, height: 130 },
  small: { width: 152, height: 92 },
  tile: { width: 85, height: 32 },
  cell: { width: 0, height: 0 },
};

const minGap: Readonly<Record<NodeForm, number>> = { card: 16, small: 14, tile: 8, cell: 4 };

/** Returns the minimum width of a form, in CSS pixels. */
export const getMinFormWidth = (form: NodeForm): number => minSize[form].width;
/** Returns the minimum gap between neighbours of a form, in CSS pixels. */
export const getFormGap = (form: NodeForm): number => minGap[form];

/** How much of the left and right margins together stays free at any zoom, in CSS pixels. */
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
    if (width >= minSize[form].width + minGap[form] && height >= minSize[form].height) return form;
  }
  return 'cell';
}

/**
 * Returns the size of a node on the screen in CSS pixels. It may be narrower than the form, to leave a gap to its
 * neighbours and to the edge of the layout.
 * @param layout the form that the layout was spaced for, and its pitch
 */
export function getNodeScreenSize(
  form: NodeForm,
  layout: { readonly baseForm: NodeForm; readonly spacePerNode: BoxSize },
  zoom: number,
): BoxSize {
  const fullSize = sizeByForm[form];
  const maxWidthForGap = layout.spacePerNode.width * zoom - minGap[form];
  const maxWidthForMargin = form === layout.baseForm ? (fullSize.width + 2 * sideMargin) * zoom - edgeGapPx : Infinity;
  const width = Math.max(minSize[form].width, Math.min(fullSize.width, maxWidthForGap, maxWidthForMargin));
  return { width: Math.round(width), height: fullSize.height };
}
