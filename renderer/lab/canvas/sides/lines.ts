import type { Size } from '../form.ts';
import type { Point, Zone } from '../layout.ts';

/**
 * The network as a path of SVG. Each side has a line of its own, which ends before a cut. Only the nodes between two
 * sides are connected to both. Lines go to the centres of nodes, which hide their ends.
 */
export function networkOf(zones: readonly Zone[], places: ReadonlyMap<string, Point>): string {
  const pointsOf = (zone: Zone | undefined) => zone?.nodes.flatMap((node) => places.get(node) ?? []) ?? [];
  return zones
    .flatMap((zone, at) => {
      if (zone.side === null) return [];
      const own = pointsOf(zone);
      const towards = at === 0 ? 1 : -1;
      const edge = at === 0 ? zone.right : zone.left;
      const trunk = edge - towards * 10;
      const neighbour = zones[at + towards];
      const shared = neighbour?.side === null ? pointsOf(neighbour) : [];
      const ys = [...own, ...shared].map(({ y }) => y);
      const [top, bottom] = [Math.min(...ys), Math.max(...ys)];
      const loose = shared.length > 0 ? '' : `M${trunk} ${(top + bottom) / 2}H${edge + towards * 14}m0 -6v12`;
      return [...[...own, ...shared].map(({ x, y }) => `M${x} ${y}H${trunk}`), `M${trunk} ${top}V${bottom}`, loose];
    })
    .join('');
}

/** A straight arrow from one node to the edge of another, as a path of SVG. */
export function arrowBetween(from: Point, to: Point, box: Size): string {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const hidden = Math.min(box.width / 2 / Math.abs(dx), box.height / 2 / Math.abs(dy));
  const tip = { x: to.x - dx * hidden, y: to.y - dy * hidden };
  const barb = (turn: number) => {
    const angle = Math.atan2(dy, dx) + turn;
    return `M${tip.x} ${tip.y}l${-5 * Math.cos(angle)} ${-5 * Math.sin(angle)}`;
  };
  return `M${from.x} ${from.y}L${tip.x} ${tip.y}${barb(0.6)}${barb(-0.6)}`;
}
