import type { BoxSize } from '../form.ts';
import type { WorldPoint, PartitionZone } from '../layout.ts';

/**
 * Builds the SVG path of the network when the canvas depicts a partition. Each side has its own vertical line, with a
 * stub that ends before the cut. Only the nodes between two sides are connected to both. Lines run to the centres of
 * nodes, which hide their ends.
 */
export function buildPartitionNetworkPath(
  zones: readonly PartitionZone[],
  places: ReadonlyMap<string, WorldPoint>,
): string {
  const getPositions = (zone: PartitionZone | undefined) => zone?.nodes.flatMap((node) => places.get(node) ?? []) ?? [];
  return zones
    .flatMap((zone, index) => {
      if (zone.side === null) return [];
      const sidePositions = getPositions(zone);
      const towards = index === 0 ? 1 : -1;
      const edge = index === 0 ? zone.right : zone.left;
      const trunk = edge - towards * 10;
      const neighbour = zones[index + towards];
      const shared = neighbour?.side === null ? getPositions(neighbour) : [];
      const ys = [...sidePositions, ...shared].map(({ y }) => y);
      const [top, bottom] = [Math.min(...ys), Math.max(...ys)];
      const stub = shared.length > 0 ? '' : `M${trunk} ${(top + bottom) / 2}H${edge + towards * 14}m0 -6v12`;
      return [
        ...[...sidePositions, ...shared].map(({ x, y }) => `M${x} ${y}H${trunk}`),
        `M${trunk} ${top}V${bottom}`,
        stub,
      ];
    })
    .join('');
}

/** Builds the SVG path of a straight arrow from the centre of one node to the edge of another. */
export function buildStraightArrowPath(from: WorldPoint, to: WorldPoint, box: BoxSize): string {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const hiddenFraction = Math.min(box.width / 2 / Math.abs(dx), box.height / 2 / Math.abs(dy));
  const tip = { x: to.x - dx * hiddenFraction, y: to.y - dy * hiddenFraction };
  const barb = (turn: number) => {
    const angle = Math.atan2(dy, dx) + turn;
    return `M${tip.x} ${tip.y}l${-5 * Math.cos(angle)} ${-5 * Math.sin(angle)}`;
  };
  return `M${from.x} ${from.y}L${tip.x} ${tip.y}${barb(0.6)}${barb(-0.6)}`;
}
