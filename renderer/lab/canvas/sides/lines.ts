import type { BoxSize } from '../form.ts';
import type { WorldPoint, PartitionZone } from '../layout.ts';

/**
 * Builds the SVG path of the network when the canvas depicts a partition. Each side has a vertical line (its trunk), to
 * which its nodes are connected. Bridge nodes, which reach both sides, stand in a zone between them and are connected
 * to both trunks. Without bridge nodes, the trunk has a stub that ends before the cut. Lines run to the centres of
 * nodes, which hide their ends.
 */
export function buildPartitionNetworkPath(
  zones: readonly PartitionZone[],
  positions: ReadonlyMap<string, WorldPoint>,
): string {
  const getPositions = (zone: PartitionZone | undefined) =>
    zone?.nodes.flatMap((node) => positions.get(node) ?? []) ?? [];
  const isBridgeZone = (zone: PartitionZone | undefined) => zone?.side === null;
  return zones
    .flatMap((zone, index) => {
      if (isBridgeZone(zone)) return [];
      const sidePositions = getPositions(zone);
      // The cut is at the right of the first side, and at the left of all other sides.
      const directionToCut = index === 0 ? 1 : -1;
      const edgeX = index === 0 ? zone.right : zone.left;
      const trunkX = edgeX - directionToCut * 10;
      const neighbour = zones[index + directionToCut];
      const bridgePositions = isBridgeZone(neighbour) ? getPositions(neighbour) : [];
      const ys = [...sidePositions, ...bridgePositions].map(({ y }) => y);
      const [top, bottom] = [Math.min(...ys), Math.max(...ys)];
      const stub =
        bridgePositions.length > 0 ? '' : `M${trunkX} ${(top + bottom) / 2}H${edgeX + directionToCut * 14}m0 -6v12`;
      return [
        ...[...sidePositions, ...bridgePositions].map(({ x, y }) => `M${x} ${y}H${trunkX}`),
        `M${trunkX} ${top}V${bottom}`,
        stub,
      ];
    })
    .join('');
}

/** Builds the SVG path of a straight arrow from the centre of one node to the edge of another. */
export function buildStraightArrowPath(from: WorldPoint, to: WorldPoint, nodeSize: BoxSize): string {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  // The fraction of the line that lies within the target node's box.
  const hiddenFraction = Math.min(nodeSize.width / 2 / Math.abs(dx), nodeSize.height / 2 / Math.abs(dy));
  const tip = { x: to.x - dx * hiddenFraction, y: to.y - dy * hiddenFraction };
  // A barb is one of the arrowhead's two short strokes.
  const barb = (radiansFromLine: number) => {
    const angle = Math.atan2(dy, dx) + radiansFromLine;
    return `M${tip.x} ${tip.y}l${-5 * Math.cos(angle)} ${-5 * Math.sin(angle)}`;
  };
  return `M${from.x} ${from.y}L${tip.x} ${tip.y}${barb(0.6)}${barb(-0.6)}`;
}
