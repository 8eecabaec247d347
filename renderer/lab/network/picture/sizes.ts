import type { Size } from '../../canvas/form.ts';
import type { Box, Line } from './diagram.ts';
import { widthOf } from './text.ts';

/** The fonts at a zoom of 100 %. */
export const fonts = {
  switch: { size: 13, isBold: true },
  router: { size: 15, isBold: true },
  plain: { size: 12 },
  bold: { size: 12, isBold: true },
  mono: { size: 12, isMono: true },
  small: { size: 11 },
  smallMono: { size: 11, isMono: true },
} as const;

/** In world units. `text` is where the text of a row begins, and `foot` the room below the last row. */
export const measures = { head: { switch: 34, router: 54 }, row: 24, foot: 3, side: 12, text: 36, gap: 10 } as const;

/** Boxes have few different widths, so that most changes of a text do not move anything. */
const widths = [280, 340, 400, 480];
/** Enough for `node-12 down`, so that a box stays the same when a node dies. */
const statusRoom = 88;

export const widest = (texts: readonly string[], font: Parameters<typeof widthOf>[1]): number =>
  Math.max(0, ...texts.map((text) => widthOf(text, font)));

export function boxSize({ kind, name, detail, rows }: Box): Size {
  const { head, row, foot, side, text, gap } = measures;
  const ports = rows.filter(({ id }) => id !== null);
  const names = widest(
    ports.map((port) => port.name),
    fonts.bold,
  );
  const addresses = widest(
    ports.map((port) => port.address),
    fonts.mono,
  );
  const title =
    kind === 'switch'
      ? text + widthOf(name, fonts.switch) + gap + widthOf(detail.text, fonts.mono)
      : head.router + Math.max(widthOf(name, fonts.router), widthOf(detail.text, fonts.plain));
  const needed = Math.max(title, text + names + gap + addresses + gap + statusRoom) + side;
  return {
    width: widths.find((width) => width >= needed) ?? Math.max(...widths),
    height: head[kind] + (rows.length === 0 ? 0 : rows.length * row + (kind === 'router' ? 4 : 1) * foot),
  };
}

/** The text of lines is shown up to this factor of its usual size. */
export const mostLabelScale = 1.35;

export function labelSize({ address, statusTexts }: Line): Size {
  const addressWidth = Math.min(240, widthOf(address, fonts.smallMono));
  const statusWidth = Math.min(200, widest(statusTexts, fonts.small));
  const both = statusWidth === 0 ? 0 : addressWidth + measures.gap + statusWidth;
  return { width: Math.ceil(Math.max(both, mostLabelScale * Math.max(addressWidth, statusWidth))) + 8, height: 16 };
}
