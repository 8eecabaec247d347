import { drawBox } from './draw-box.ts';
import { drawLine } from './draw-line.ts';
import type { Picture } from './layout.ts';
import type { Figure, Point, Rect } from './shapes.ts';

/** A box or a line with its place. It is only drawn when it is needed. */
export interface Placed {
  readonly key: string;
  readonly kind: 'switch' | 'router' | 'line';
  /** Everything that it covers. */
  readonly bounds: Rect;
  /** Ids of the objects that it shows. */
  readonly ids: readonly string[];
  /** @param scale of its texts, see {@link scaleAt} */
  draw(scale: number): Figure;
}

/** In the order of drawing: the lines, then the boxes. */
export function placedOf({ diagram, layout }: Picture): readonly Placed[] {
  const lines = diagram.lines.flatMap((line): Placed | [] => {
    const place = layout.lines.get(line.id);
    if (place === undefined) return [];
    const { points, own, label } = place;
    const isTraced = line.leaves.some((hop) => hop !== null);
    const bounds = around([
      ...(isTraced ? points : own),
      label,
      { x: label.x + label.width, y: label.y + label.height },
    ]);
    return {
      key: line.id,
      kind: 'line',
      bounds,
      ids: line.ports,
      draw: (scale) => drawLine(line, place, scale),
    };
  });
  const boxes = diagram.boxes.flatMap((box): Placed | [] => {
    const bounds = layout.boxes.get(box.id);
    if (bounds === undefined) return [];
    const ids = [box.id, ...box.rows.flatMap(({ id }) => id ?? [])];
    return { key: box.id, kind: box.kind, bounds, ids, draw: (scale) => drawBox(box, bounds, scale) };
  });
  return [...lines, ...boxes];
}

/** The smallest rectangle that has all of these points. */
export function around(points: readonly Point[]): Rect {
  const [xs, ys] = [points.map(({ x }) => x), points.map(({ y }) => y)];
  const [x, y] = [Math.min(...xs), Math.min(...ys)];
  return { x, y, width: Math.max(...xs) - x, height: Math.max(...ys) - y };
}

/** Few steps, so that zooming rarely draws anything anew. */
export const scales = [1, 1.15, 1.35, 1.6, 2.2, 3.1, 4.6, Infinity];

/** The factor that keeps texts of 12 world units at 11 pixels or more. Infinity if there is no room for any text. */
export const scaleAt = (zoom: number): number => scales.find((scale) => 12 * scale * zoom >= 11) ?? Infinity;
