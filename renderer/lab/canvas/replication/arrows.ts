import type { BoxSize } from '../form.ts';
import type { LinkRouting, WorldPoint } from '../layout.ts';
import type { ReplicationEnds } from './links.ts';

/** The gap between the columns of a replication tree, in world units. */
export const treeGap = 136;
/**
 * The height for labels between a row of nodes and the lowest lane above it, in world units. A lane is a level on which
 * arrows run horizontally.
 */
export const arrowLabelSpace = 44;
/** The gap between two lanes of arrows, in world units. */
export const laneGap = 8;

/** Height of a label's two lines in CSS pixels. */
export const arrowLabelHeightPx = 32;

/** The arrow of a replication link on the canvas and the position of its label, in world units. */
export interface ReplicationArrow<Link> {
  readonly link: Link;
  /** The path from the source to the tip, which touches the replica. Each segment is horizontal or vertical. */
  readonly points: readonly WorldPoint[];
  /**
   * The position of the label, which has two lines of text. `across`: the arrow runs between the two lines. `beside`:
   * the arrow runs down the label's left side.
   */
  readonly label: WorldPoint & { readonly width: number; readonly placement: 'across' | 'beside' };
}

/**
 * Assigns each source node a lane above the row, from 0 for the lowest. Sources share a lane if their arrows do not
 * overlap.
 */
export function assignArrowLanes(
  links: readonly ReplicationEnds[],
  positions: ReadonlyMap<string, WorldPoint>,
): ReadonlyMap<string, number> {
  const unassignedLane = -1;
  const spans = [...new Set(links.flatMap(({ from }) => from ?? []))].map((source) => {
    const ends = [source, ...links.filter(({ from }) => from === source).map(({ to }) => to)];
    const xs = ends.map((name) => positions.get(name)?.x ?? 0);
    return { source, left: Math.min(...xs), right: Math.max(...xs), lane: unassignedLane };
  });
  // The narrowest spans get the lowest lanes.
  const narrowestFirst = spans.toSorted((a, b) => a.right - a.left - (b.right - b.left));
  for (const span of narrowestFirst) {
    const takenLanes = spans
      .filter(({ left, right }) => left <= span.right && span.left <= right)
      .map(({ lane }) => lane);
    span.lane = 0;
    while (takenLanes.includes(span.lane)) span.lane += 1;
  }
  return new Map(spans.map(({ source, lane }) => [source, lane]));
}

/**
 * Routes the arrows of all replication links. If the nodes are laid out as a tree, an arrow goes from left to right. If
 * they are in a row, or the user has dragged a replica out of its place in the tree, it runs above the nodes.
 * @param positions the centres of the nodes
 * @param nodeSize the size of a node as currently drawn, in world units
 */
export function routeReplicationArrows<Link extends ReplicationEnds>(
  links: readonly Link[],
  positions: ReadonlyMap<string, WorldPoint>,
  nodeSize: BoxSize,
  routing: LinkRouting,
): readonly ReplicationArrow<Link>[] {
  const lanes = assignArrowLanes(links, positions);
  const halfNode = { x: nodeSize.width / 2, y: nodeSize.height / 2 };
  return links.flatMap((link): ReplicationArrow<Link>[] => {
    const from = link.from === null ? undefined : positions.get(link.from);
    const to = positions.get(link.to);
    if (to === undefined) return [];
    const isRightOfSource = from !== undefined && to.x - from.x >= nodeSize.width + treeGap / 2;
    if (routing.shape === 'tree' && isRightOfSource) return [{ link, ...routeThroughTree(from, to, halfNode) }];
    // The databases of a node can have different sources, so several arrows can end at one node.
    const incoming = links.filter((other) => other.to === link.to);
    const slot = {
      lane: lanes.get(link.from ?? '') ?? 0,
      incomingIndex: incoming.indexOf(link),
      incomingCount: incoming.length,
    };
    return [{ link, ...routeAboveNodes(from, to, halfNode, slot, routing) }];
  });
}

type ArrowRoute = Omit<ReplicationArrow<unknown>, 'link'>;

/**
 * Routes an arrow right to a vertical trunk, along the trunk, and then right into the replica. The label is on the last
 * segment. The small numbers are paddings.
 */
function routeThroughTree(from: WorldPoint, to: WorldPoint, halfNode: WorldPoint): ArrowRoute {
  const start = { x: from.x + halfNode.x, y: from.y };
  const tip = { x: to.x - halfNode.x, y: to.y };
  const trunkX = Math.max(start.x + 16, tip.x - treeGap + 16);
  return {
    points: [start, { x: trunkX, y: from.y }, { x: trunkX, y: to.y }, tip],
    label: { x: trunkX + 4, y: to.y, width: tip.x - trunkX - 16, placement: 'across' },
  };
}

/** What keeps an arrow above the nodes apart from others: its lane, and its place among those into the same replica. */
interface ArrowSlot {
  readonly lane: number;
  readonly incomingIndex: number;
  readonly incomingCount: number;
}

/**
 * Routes an arrow up from the source to its lane, along the lane, and then down into the replica. The label is beside
 * the last segment, `labelClearance` above the node. The small numbers are paddings.
 * @param from undefined if the source is unknown, in which case a short arrow comes from above
 */
function routeAboveNodes(
  from: WorldPoint | undefined,
  to: WorldPoint,
  halfNode: WorldPoint,
  { lane, incomingIndex, incomingCount }: ArrowSlot,
  { labelClearance, linkOffsetX }: LinkRouting,
): ArrowRoute {
  // Outgoing arrows start on a node's upper edge, `linkOffsetX` from its centre. Incoming arrows share the part of that
  // edge which is left of this point.
  const startOffsetX = Math.min(linkOffsetX, halfNode.x - 4);
  const widthPerArrow = (startOffsetX + halfNode.x - 10) / incomingCount;
  const tip = { x: to.x - halfNode.x + 10 + incomingIndex * widthPerArrow, y: to.y - halfNode.y };
  const label = {
    x: tip.x + 6,
    y: tip.y - labelClearance - arrowLabelSpace / 2 + 2,
    width: widthPerArrow - 9,
    placement: 'beside',
  } as const;
  if (from === undefined) return { points: [{ x: tip.x, y: tip.y - labelClearance - arrowLabelHeightPx }, tip], label };
  const start = { x: from.x + startOffsetX, y: from.y - halfNode.y };
  const laneY = Math.min(start.y, tip.y) - labelClearance - arrowLabelSpace - lane * laneGap;
  return { points: [start, { x: start.x, y: laneY }, { x: tip.x, y: laneY }, tip], label };
}

/** Returns the SVG paths of an arrow's line and head. @param headSize in world units */
export function buildArrowPaths(
  { points, label }: ReplicationArrow<unknown>,
  headSize: number,
): { line: string; head: string } {
  const { x, y } = points.at(-1) ?? { x: 0, y: 0 };
  // An arrow in a tree, whose label is `across`, ends pointing right. All others end pointing down.
  const pointsRight = label.placement === 'across';
  const [dx, dy] = pointsRight ? [headSize, 0] : [0, headSize];
  const headBase = { x: x - dx, y: y - dy };
  return {
    line: `M${[...points.slice(0, -1), headBase].map((point) => `${point.x} ${point.y}`).join('L')}`,
    head: `M${x} ${y}L${headBase.x - dy / 2} ${headBase.y - dx / 2}L${headBase.x + dy / 2} ${headBase.y + dx / 2}Z`,
  };
}
