import type { WorldPoint } from './rects.ts';

/** The direction of an arrow key. */
export type ArrowDirection = 'left' | 'right' | 'up' | 'down';

/**
 * Finds the node that an arrow key moves the focus to: the nearest one within 45 degrees of the direction, or else the
 * nearest one on that side. Returns null if there is none. Sideways distance counts double, so that the focus stays in
 * a row or column.
 */
export function findNearestNode(
  positions: ReadonlyMap<string, WorldPoint>,
  from: string,
  direction: ArrowDirection,
): string | null {
  const origin = positions.get(from);
  if (origin === undefined) return null;
  let best: { name: string; cost: number } | null = null;
  for (const [name, position] of positions) {
    if (name === from) continue;
    const dx = position.x - origin.x;
    const dy = position.y - origin.y;
    const ahead = { left: -dx, right: dx, up: -dy, down: dy }[direction];
    const sideways = Math.abs(direction === 'left' || direction === 'right' ? dy : dx);
    if (ahead <= 0) continue;
    const penaltyBeyond45Degrees = sideways > ahead ? 1e6 : 0;
    const cost = ahead + 2 * sideways + penaltyBeyond45Degrees;
    if (best === null || cost < best.cost) best = { name, cost };
  }
  return best?.name ?? null;
}
