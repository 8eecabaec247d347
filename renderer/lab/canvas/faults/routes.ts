import type { Size } from '../form.ts';
import type { Point } from '../layout.ts';
import { around, overlap, spanning, type Rect } from './rects.ts';
import { waysBetween, type Room, type Way } from './ways.ts';

/** A line that is to be drawn between two nodes. */
export interface Wanted {
  readonly from: string;
  readonly to: string;
  /** The text of its label. */
  readonly short: string;
}

/** A line, and the middle of its label in world units. */
export interface Route<Link> {
  readonly link: Link;
  readonly points: Way;
  /** Null if there is no room. With little room, the label is only an icon. */
  readonly label: (Point & { readonly hasText: boolean }) | null;
}

/** Size of a label in CSS pixels, estimated for wide fonts. */
export const labelSize = (text: string): Size => ({ width: text === '' ? 20 : 30 + text.length * 7.2, height: 18 });

/** What makes a way worse, in CSS pixels of length. */
const costs = { node: 20_000, line: 6000, noLabel: 5000, noText: 2500, text: 2000, crossing: 150, depth: 12 };

/**
 * Finds a way for each line that avoids the nodes, the texts and the other lines, with a free place for its label.
 * Short lines choose first.
 * @param texts what is already written on the canvas
 */
export function routesOf<Link extends Wanted>(
  links: readonly Link[],
  places: ReadonlyMap<string, Point>,
  room: Room,
  texts: readonly Rect[],
): readonly Route<Link>[] {
  const taken: Taken = { nodes: [...places.values()].map((at) => around(at, room.box)), texts: [...texts], lines: [] };
  const placed = links.flatMap((link) => {
    const [from, to] = [places.get(link.from), places.get(link.to)];
    return from === undefined || to === undefined ? [] : [{ link, from, to }];
  });
  const routes = placed
    .toSorted((a, b) => lengthOf([a.from, a.to]) - lengthOf([b.from, b.to]))
    .map(({ link, from, to }): Route<Link> => {
      const tried = waysBetween(from, to, room).map((points) => {
        const label = labelOn(points, link.short, taken, room.scale);
        return { points, label, cost: costOf(points, label, taken, room) };
      });
      const { points, label } = tried.reduce((best, next) => (next.cost < best.cost ? next : best));
      taken.lines.push(...partsOf(points, room.scale));
      if (label !== null) taken.texts.push(labelRect(label, label.hasText ? link.short : '', room.scale));
      return { link, points, label };
    });
  return links.flatMap((link) => routes.filter((route) => route.link === link));
}

interface Taken {
  readonly nodes: readonly Rect[];
  readonly texts: Rect[];
  readonly lines: Rect[];
}

const pairsOf = (way: Way) => way.slice(1).map((end, index) => [way[index] ?? end, end] as const);

const lengthOf = (way: Way): number =>
  pairsOf(way).reduce((sum, [a, b]) => sum + Math.abs(b.x - a.x) + Math.abs(b.y - a.y), 0);

/** Each straight part as a thin area. */
function partsOf(way: Way, scale: number): readonly Rect[] {
  return pairsOf(way).map(([a, b]) =>
    spanning([a, b], a.y === b.y ? { width: 0, height: 2 * scale } : { width: 2 * scale, height: 0 }),
  );
}

function labelRect(at: Point, text: string, scale: number): Rect {
  const { width, height } = labelSize(text);
  return around(at, { width: width * scale, height: height * scale });
}

/** The first free place, from the middle of the longest part outwards. */
function labelOn(way: Way, text: string, { nodes, texts, lines }: Taken, scale: number): Route<unknown>['label'] {
  const spots = pairsOf(way)
    .toSorted((a, b) => lengthOf(b) - lengthOf(a))
    .flatMap(([a, b]) =>
      [0.5, 0.35, 0.65, 0.2, 0.8].map((part) => ({ x: a.x + (b.x - a.x) * part, y: a.y + (b.y - a.y) * part })),
    );
  const heads = [...way.slice(0, 1), ...way.slice(-1)].map((end) =>
    around(end, { width: 18 * scale, height: 18 * scale }),
  );
  const others = [...nodes, ...texts, ...lines, ...heads];
  for (const hasText of [true, false]) {
    const free = spots.find((at) => {
      const own = labelRect(at, hasText ? text : '', scale);
      return !others.some((other) => overlap(own, other));
    });
    if (free !== undefined) return { ...free, hasText };
  }
  return null;
}

function costOf(way: Way, label: Route<unknown>['label'], taken: Taken, { box, scale, lastRow }: Room): number {
  const isLevel = ({ left, right, top, bottom }: Rect) => right - left > bottom - top;
  const hits = partsOf(way, scale).flatMap((part) => [
    ...taken.nodes.filter((node) => overlap(part, node)).map(() => costs.node),
    ...taken.texts.filter((text) => overlap(part, text)).map(() => costs.text),
    ...taken.lines
      .filter((line) => overlap(part, line))
      .map((line) => (isLevel(line) === isLevel(part) ? costs.line : costs.crossing)),
  ]);
  // What is below the nodes has to make room, so that everything gets smaller.
  const depth = Math.max(0, spanning(way).bottom - lastRow - box.height / 2);
  const ofLabel = label === null ? costs.noLabel : label.hasText ? 0 : costs.noText;
  return hits.reduce((sum, cost) => sum + cost, ofLabel + (lengthOf(way) + depth * costs.depth) / scale);
}

/**
 * The line and its heads as paths of SVG.
 * @param isBothWays it also has a head at its start
 * @param size of a head in world units
 */
export function pathsOf(way: Way, isBothWays: boolean, size: number): { line: string; heads: string } {
  const head = ([tip, before]: Way): string => {
    if (tip === undefined || before === undefined) return '';
    const [dx, dy] = [Math.sign(before.x - tip.x) * size, Math.sign(before.y - tip.y) * size];
    return `M${tip.x} ${tip.y}l${dx - dy * 0.6} ${dy - dx * 0.6}l${dy * 1.2} ${dx * 1.2}Z`;
  };
  return {
    line: `M${way.map(({ x, y }) => `${x} ${y}`).join('L')}`,
    heads: head(way.toReversed()) + (isBothWays ? head(way) : ''),
  };
}
