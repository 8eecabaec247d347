import type { BoxSize } from '../../canvas/form.ts';
import type { DiagramBox, DiagramLine } from './diagram.ts';
import { estimateTextWidth } from './text.ts';

/** The fonts of the Network view's diagram, with their sizes at a zoom of 100 %. */
export const diagramFonts = {
  switch: { size: 13, isBold: true },
  router: { size: 15, isBold: true },
  plain: { size: 12 },
  bold: { size: 12, isBold: true },
  mono: { size: 12, isMono: true },
  small: { size: 11 },
  smallMono: { size: 11, isMono: true },
} as const;

/** The dimensions of a box (a switch or router) in the diagram, in pixels at a zoom of 100 %. */
export const boxMeasures = {
  headerHeight: { switch: 34, router: 54 },
  rowHeight: 24,
  bottomPadding: 3,
  sidePadding: 12,
  textIndent: 36,
  textGap: 10,
} as const;

/** The possible widths of a box. There are few, so that most changes of a text do not change the layout. */
const boxWidths = [280, 340, 400, 480];
/** The width reserved for a port's status. It fits `node-12 down`, so that a box keeps its size when a node dies. */
const statusWidthReserve = 88;

/** Returns the estimated width of the widest of these texts. */
export const getMaxTextWidth = (texts: readonly string[], font: Parameters<typeof estimateTextWidth>[1]): number =>
  Math.max(0, ...texts.map((text) => estimateTextWidth(text, font)));

/** Computes the size of a switch's or router's box from its texts and its number of rows. */
export function measureDiagramBox({ kind, name, detail, rows }: DiagramBox): BoxSize {
  const { headerHeight, rowHeight, bottomPadding, sidePadding, textIndent, textGap } = boxMeasures;
  const portRows = rows.filter(({ id }) => id !== null);
  const namesWidth = getMaxTextWidth(
    portRows.map((port) => port.name),
    diagramFonts.bold,
  );
  const addressesWidth = getMaxTextWidth(
    portRows.map((port) => port.address),
    diagramFonts.mono,
  );
  // A switch has its name and detail text side by side. A router has them one above the other, beside a square icon
  // that is as wide as the header is high.
  const titleWidth =
    kind === 'switch'
      ? textIndent +
        estimateTextWidth(name, diagramFonts.switch) +
        textGap +
        estimateTextWidth(detail.text, diagramFonts.mono)
      : headerHeight.router +
        Math.max(estimateTextWidth(name, diagramFonts.router), estimateTextWidth(detail.text, diagramFonts.plain));
  const neededWidth =
    Math.max(titleWidth, textIndent + namesWidth + textGap + addressesWidth + textGap + statusWidthReserve) +
    sidePadding;
  // A router's corners are rounder, so its last row needs more padding below.
  const paddingBelowRows = (kind === 'router' ? 4 : 1) * bottomPadding;
  return {
    width: boxWidths.find((width) => width >= neededWidth) ?? Math.max(...boxWidths),
    height: headerHeight[kind] + (rows.length === 0 ? 0 : rows.length * rowHeight + paddingBelowRows),
  };
}

/** The largest text scale at which the labels of lines are shown. Texts are scaled up as the user zooms out. */
export const maxLabelScale = 1.35;

/** Computes the size to reserve for a line's label, so that every status it can have fits. */
export function measureLineLabel({ address, statusTexts }: DiagramLine): BoxSize {
  const addressWidth = Math.min(240, estimateTextWidth(address, diagramFonts.smallMono));
  const statusWidth = Math.min(200, getMaxTextWidth(statusTexts, diagramFonts.small));
  // The label must fit both texts side by side at normal size, and either text alone at the largest scale.
  const combinedWidth = statusWidth === 0 ? 0 : addressWidth + boxMeasures.textGap + statusWidth;
  return {
    width: Math.ceil(Math.max(combinedWidth, maxLabelScale * Math.max(addressWidth, statusWidth))) + 8,
    height: 16,
  };
}
