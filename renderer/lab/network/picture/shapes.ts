import { printable, type Font } from './text.ts';

/** A point of the Network view's diagram in world units, which are CSS pixels at a zoom of 100 %. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

/** A rectangle whose upper left corner is at `x` and `y`. */
export interface Rect extends Point {
  readonly width: number;
  readonly height: number;
}

/**
 * An SVG element as plain data, so that the screen and the exported files are built from the same shapes. Colours and
 * fonts are CSS variables, e.g. `var(--ink)`.
 */
export interface Shape {
  readonly tag: 'rect' | 'circle' | 'path' | 'text';
  readonly attributes: Readonly<Record<string, string | number>>;
  readonly text?: string;
  /** The number of the trace hop that the shape belongs to. The hops' shapes appear in that order. */
  readonly hop?: number;
}

/** A part of a figure that can be selected and focused. */
export interface Target {
  /** A key that is unique in the diagram. */
  readonly key: string;
  /** The ids of the objects that the target represents. A click selects the first. */
  readonly ids: readonly [string, ...string[]];
  /** The accessible name, with all of the target's texts unabbreviated. */
  readonly name: string;
  readonly bounds: Rect;
  readonly shapes: readonly Shape[];
}

/** The drawing of a box or a line. */
export interface Figure {
  /** The background shapes, drawn first. A click on them counts as a click on the first target. */
  readonly shapes: readonly Shape[];
  readonly targets: readonly [Target, ...Target[]];
  /** The SVG path that is highlighted while the first target is selected. */
  readonly outline: string;
  /** For a line, the path near which a click selects it. */
  readonly reach?: string;
}

/** The name of a colour variable in lib/tokens.css, without its leading hyphens. */
export type Colour = string;
/** Returns the value for an SVG `fill` or `stroke` attribute. */
export const paint = (colour: Colour | null): string => (colour === null ? 'none' : `var(--${colour})`);

/** The SVG paths of the Network view's icons, on a 16 × 16 grid. */
export const iconPaths = {
  switch: 'M2.5 5.25h11M11 2.75l2.5 2.5-2.5 2.5M13.5 10.75h-11M5 8.25l-2.5 2.5 2.5 2.5',
  router:
    'M8 1.5v13M1.5 8h13M6.2 3.3 8 1.5l1.8 1.8M6.2 12.7 8 14.5l1.8-1.8M3.3 6.2 1.5 8l1.8 1.8M12.7 6.2 14.5 8l-1.8 1.8',
  port: 'M3 4h10v6h-2.5v2.5h-5V10H3z',
  idle: 'M3 6V4h2M7.5 4h1M11 4h2v2M13 9v1h-1M9 12.5H7M4 10H3V9',
  fault: 'M8 2.5 14 13H2zM8 6.5v3M8 11.2v.1',
  uplink: 'M8 13V3M4 7l4-4 4 4',
  rules: 'M8 2l5 2v4c0 3-2 5-5 6-3-1-5-3-5-6V4z',
  allowed: 'M3 8.5 6.5 12 13 4.5',
  dropped: 'M5.5 2h5L14 5.5v5L10.5 14h-5L2 10.5v-5zM6 6l4 4M10 6l-4 4',
  more: 'M3.5 8h.1M8 8h.1M12.5 8h.1',
} as const;
/** The name of one of the Network view's icons. */
export type IconName = keyof typeof iconPaths;

/** Returns the centre of a rectangle. */
export const middleOf = ({ x, y, width, height }: Rect): Point => ({ x: x + width / 2, y: y + height / 2 });

/** Builds the shape of an icon. @param at its centre */
export function icon(name: IconName, at: Point, size: number, colour: Colour): Shape {
  const transform = `translate(${at.x - size / 2} ${at.y - size / 2}) scale(${size / 16})`;
  const round = { 'stroke-linecap': 'round', 'stroke-linejoin': 'round', 'stroke-width': 1.5 };
  return { tag: 'path', attributes: { ...round, d: iconPaths[name], transform, fill: 'none', stroke: paint(colour) } };
}

/** Builds the shape of one line of text. @param at the anchor, whose `y` is the vertical centre of the line */
export function label(text: string, at: Point, font: Font, colour: Colour, anchor = 'start'): Shape {
  const attributes = {
    x: at.x,
    y: Math.round(at.y + font.size * 0.35),
    fill: paint(colour),
    'font-family': font.isMono === true ? 'var(--mono)' : 'var(--sans)',
    'font-size': font.size,
    'font-weight': font.isBold === true ? 600 : 400,
    'text-anchor': anchor,
  };
  return { tag: 'text', attributes, text: printable(text) };
}

/** Builds the shape of a filled rectangle with rounded corners. */
export function area({ x, y, width, height }: Rect, radius: number, colour: Colour): Shape {
  return { tag: 'rect', attributes: { x, y, width, height, rx: radius, fill: paint(colour) } };
}

/** Builds the SVG path of a rectangle with corners of radius `r`. */
export function roundPath({ x, y, width, height }: Rect, r: number): string {
  const corner = (dx: number, dy: number) => `a${r} ${r} 0 0 1 ${dx * r} ${dy * r}`;
  const [across, down] = [width - 2 * r, height - 2 * r];
  return `M${x + r} ${y}h${across}${corner(1, 1)}v${down}${corner(-1, 1)}h${-across}${corner(-1, -1)}v${-down}${corner(1, -1)}z`;
}
