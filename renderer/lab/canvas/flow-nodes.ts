import type { Node } from '@xyflow/svelte';
import type { NodeCardModel } from './card.ts';
import type { BoxSize } from './form.ts';
import type { WorldPoint } from './rects.ts';
import { hostSize } from './workloads/uplink.ts';

/** A node of the lab as a node of xyflow, the library that draws the canvas. */
export type CardNode = Node<{ card: NodeCardModel }>;

/** What the canvas currently shows of the nodes: their cards (the content drawn for each), positions and selection. */
export interface FlowNodeInputs {
  readonly cards: ReadonlyMap<string, NodeCardModel>;
  readonly positions: ReadonlyMap<string, WorldPoint>;
  readonly selectedNames: readonly string[];
  /** In the canvas's own units, before zooming. */
  readonly nodeSize: BoxSize;
  /** The name of the uplink's host, which has its own form and cannot be dragged. */
  readonly uplinkHost?: string | null;
}

/**
 * Builds xyflow's nodes, in the order of the cards. An unchanged node keeps its previous object, because xyflow redraws
 * every new object. Nodes that do not run are stacked above the running ones, and selected nodes above all.
 */
export function buildFlowNodes(
  { cards, positions, selectedNames, nodeSize, uplinkHost }: FlowNodeInputs,
  previousNodes: readonly CardNode[],
): CardNode[] {
  const previousById = new Map(previousNodes.map((node) => [node.id, node]));
  return [...cards.values()].map((card) => {
    const isSelected = selectedNames.includes(card.name);
    const unselectedZIndex = card.state === 'running' ? 1 : 2;
    const node: CardNode = {
      id: card.name,
      type: 'card',
      position: positions.get(card.name) ?? { x: 0, y: 0 },
      data: { card },
      width: nodeSize.width,
      height: nodeSize.height,
      ...(card.name === uplinkHost && { type: 'host', ...hostSize, draggable: false }),
      selected: isSelected,
      zIndex: isSelected ? 3 : unselectedZIndex,
    };
    const previous = previousById.get(card.name);
    if (previous === undefined) return node;
    if (rendersAlike(previous, node)) return previous;
    // Reuse the `data` object, so that the card is not redrawn when its node only moves.
    return previous.data.card === card ? { ...node, data: previous.data } : node;
  });
}

function rendersAlike(one: CardNode, other: CardNode): boolean {
  return (
    one.data.card === other.data.card &&
    one.position.x === other.position.x &&
    one.position.y === other.position.y &&
    one.selected === other.selected &&
    one.zIndex === other.zIndex &&
    one.width === other.width &&
    one.height === other.height
  );
}
