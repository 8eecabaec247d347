import type { Size } from '../form.ts';
import type { Point } from '../layout.ts';
import { around, overlap, spanning, type Rect } from './rects.ts';

/**
 * The frames around the nodes of one side of a partition: as few as there can be without another node in them.
 * @param box size of a node in world units
 * @param margin between a frame and its nodes
 */
export function framesAround(
  side: readonly string[],
  places: ReadonlyMap<string, Point>,
  box: Size,
  margin: number,
): readonly Rect[] {
  const frameOf = (points: readonly Point[]) =>
    spanning(points, { width: box.width / 2 + margin, height: box.height / 2 + margin });
  const others = [...places].filter(([name]) => !side.includes(name)).map(([, at]) => around(at, box));
  const isClear = (frame: Rect) => !others.some((other) => overlap(frame, other));
  const own = side.flatMap((name) => places.get(name) ?? []).toSorted((a, b) => a.y - b.y || a.x - b.x);
  if (own.length > 0 && isClear(frameOf(own))) return [frameOf(own)];
  const runs: Point[][] = [];
  for (const at of own) {
    const run = runs.at(-1);
    if (run?.[0]?.y === at.y && isClear(frameOf([...run, at]))) run.push(at);
    else runs.push([at]);
  }
  return runs.map(frameOf);
}
