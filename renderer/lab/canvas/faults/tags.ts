import type { FaultyLink, LinkOverview } from '../../../../shared/links/overview.ts';
import { findNodeSideName } from '../../links/sides.ts';
import type { CanvasLayout } from '../layout.ts';
import type { PartitionPicture } from '../sides/partition-picture.ts';

/**
 * Returns the maximum number of faulty links for which the canvas draws all lines. With more, it draws only those of
 * one node, and each node shows its count. The limit is lower with many nodes, which leave little room.
 */
const getMaxLinesOnCanvas = ({ positions }: CanvasLayout): number => (positions.size > 5 ? 2 : 5);

/**
 * The maximum number of lines that are drawn for one node. Beyond that, only its link to a second focused node is
 * drawn.
 */
const maxLinesPerNode = 8;

const touches = ({ from, to }: FaultyLink, node: string | undefined): boolean => from === node || to === node;

/**
 * Selects the faulty links that get a line on the canvas. Only `otherFaults`, the faults that are not part of a
 * partition, can get one, because the sides of a partition are framed instead.
 * @param focusedNodes the hovered or selected nodes
 */
export function selectDrawnLinks(
  { otherFaults }: LinkOverview,
  layout: CanvasLayout,
  focusedNodes: readonly string[],
): readonly FaultyLink[] {
  if (otherFaults.length <= getMaxLinesOnCanvas(layout)) return otherFaults;
  const [firstNode, secondNode] = focusedNodes;
  const nodeLinks = otherFaults.filter((link) => touches(link, firstNode));
  return nodeLinks.length <= maxLinesPerNode ? nodeLinks : nodeLinks.filter((link) => touches(link, secondNode));
}

/** What a node's card shows about the faults of its links. */
export interface FaultTag {
  /** The letter of the node's side of a partition, e.g. `A`, or null if it is on none. */
  readonly side: string | null;
  /** The number of the node's faulty links if there are too many to draw them all, otherwise 0. */
  readonly faultyLinkCount: number;
}

/**
 * Builds the tag of a node. If the layout depicts a partition (`picture`), the node's side is taken from that picture.
 */
export function buildFaultTag(
  { sides, otherFaults }: LinkOverview,
  layout: CanvasLayout,
  node: string,
  picture: PartitionPicture | null,
): FaultTag {
  const areAllLinksDrawn = otherFaults.length <= getMaxLinesOnCanvas(layout);
  const faultyLinkCount = areAllLinksDrawn ? 0 : otherFaults.filter((link) => touches(link, node)).length;
  const shownSides =
    picture?.kind === 'sides' ? { groups: picture.groups, bridges: picture.bridgeNodes, limitedToNetworks: [] } : sides;
  return { side: findNodeSideName(shownSides, node), faultyLinkCount };
}
