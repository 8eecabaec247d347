import { replaceUnprintable, type DiagramFont } from './text.ts';

/** A point of the Network view's diagram in world units, which are CSS pixels at a zoom of 100 %. */
export interface DiagramPoint {
  readonly x: number;
  readonly y: number;
}

/** A rectangle whose upper left corner is at `x` and `y`. */
export interface DiagramRect extends DiagramPoint {
  readonly width: number;
  readonly height: number;
}

/**
 * An SVG element as plain data, so that the screen and the exported files are built from the same shapes. Colours and
 * fonts are CSS variables, e.g. `var(--ink)`.
 */
export interface SvgShape {
  readonly tag: 'rect' | 'circle' | 'path' | 'text';
  readonly attributes: Readonly<Record<string, string | number>>;
  readonly text?: string;
  /** The hop of a packet trace that the shape belongs to. An animation reveals the shapes hop by hop. */
  readonly hopNumber?: number;
}

/** A part of a {@link DiagramFigure} that can be selected and focused. */
export interface FigureTarget {
  /** A key that is unique in the diagram. */
  readonly key: string;
  /** The ids of the objects that the target represents. A click selects the first. */
  readonly objectIds: readonly [string, ...string[]];
  /** The accessible name, with all of the target's texts unabbreviated. */
  readonly name: string;
  readonly bounds: DiagramRect;
  readonly shapes: readonly SvgShape[];
}

/** The drawing of a box (a switch or a router) or of a line between boxes. */
export interface DiagramFigure {
  /** Drawn first. A click on them counts as a click on the first target. */
  readonly backgroundShapes: readonly SvgShape[];
  readonly targets: readonly [FigureTarget, ...FigureTarget[]];
  /** The SVG path that is highlighted while the first target is selected. */
  readonly selectionOutline: string;
  /** For a line, the path near which a click selects it. */
  readonly clickPath?: string;
}

/** The name of a colour variable in lib/tokens.css, without its leading hyphens. */
export type ColourToken = string;
/** Returns the value for an SVG `fill` or `stroke` attribute. */
export const toPaint = (colour: ColourToken | null): string => (colour === null ? 'none' : `var(--${colour})`);

/** The SVG paths of the Network view's icons, on a 16 × 16 grid. */
export const networkIconPaths = {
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
export type NetworkIconName = keyof typeof networkIconPaths;

/** Returns the centre of a rectangle. */
export const getRectCentre = ({ x, y, width, height }: DiagramRect): DiagramPoint => ({
  x: x + width / 2,
  y: y + height / 2,
});

/** Builds the shape of an icon. */
export function buildIconShape(
  name: NetworkIconName,
  centre: DiagramPoint,
  size: number,
  colour: ColourToken,
): SvgShape {
  const transform = `translate(${centre.x - size / 2} ${centre.y - size / 2}) scale(${size / 16})`;
  const roundedStroke = { 'stroke-linecap': 'round', 'stroke-linejoin': 'round', 'stroke-width': 1.5 };
  return {
    tag: 'path',
    attributes: { ...roundedStroke, d: networkIconPaths[name], transform, fill: 'none', stroke: toPaint(colour) },
  };
}

/** Builds the shape of one line of text. The `y` of its position is the vertical centre of the line. */
export function buildTextShape(
  text: string,
  position: DiagramPoint,
  font: DiagramFont,
  colour: ColourToken,
  anchor = 'start',
): SvgShape {
  const attributes = {
    x: position.x,
    // SVG places a text by its baseline, which lies this far below the centre.
    y: Math.round(position.y + font.size * 0.35),
    fill: toPaint(colour),
    'font-family': font.isMono === true ? 'var(--mono)' : 'var(--sans)',
    'font-size': font.size,
    'font-weight': font.isBold === true ? 600 : 400,
    'text-anchor': anchor,
  };
  return { tag: 'text', attributes, text: replaceUnprintable(text) };
}

/** Builds the shape of a filled rectangle with rounded corners. */
export function buildRectShape({ x, y, width, height }: DiagramRect, radius: number, colour: ColourToken): SvgShape {
  return { tag: 'rect', attributes: { x, y, width, height, rx: radius, fill: toPaint(colour) } };
}

/** Builds the SVG path of a rectangle with corners of radius `r`. */
export function buildRoundedRectPath({ x, y, width, height }: DiagramRect, r: number): string {
  const corner = (dx: number, dy: number) => `a${r} ${r} 0 0 1 ${dx * r} ${dy * r}`;
  // The path runs clockwise from the left end of the top edge.
  const [straightWidth, straightHeight] = [width - 2 * r, height - 2 * r];
  return `M${x + r} ${y}h${straightWidth}${corner(1, 1)}v${straightHeight}${corner(-1, 1)}h${-straightWidth}${corner(-1, -1)}v${-straightHeight}${corner(1, -1)}z`;
}
