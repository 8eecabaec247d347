import { compareNames } from '../../../shared/text/name-order.ts';
import type { NodeCardModel } from './card.ts';
import type { BoxSize } from './form.ts';
import type { WorldPoint } from './layout.ts';

/**
 * Returns the node names, sorted so that nodes on the same host are adjacent. Without hosts, the order is unchanged.
 */
export function sortNodesByHost(cards: ReadonlyMap<string, NodeCardModel>): readonly string[] {
  const hosts = [...new Set([...cards.values()].map(({ host }) => host))].toSorted((a, b) => compareNames(a, b));
  return hosts.flatMap((host) => [...cards.values()].filter((card) => card.host === host).map(({ name }) => name));
}

/**
 * A frame on the canvas around adjacent nodes that run on the same host. Lengths are in world units, which do not
 * depend on the zoom.
 */
export interface HostFrame extends WorldPoint, BoxSize {
  /** An id that is unique on the canvas. */
  readonly id: string;
  readonly host: string;
  readonly areAllNodesUnreachable: boolean;
}

/** The distance of a frame from its nodes, in world units. It is larger at the top, for the host's name. */
const framePadding = { side: 7, top: 18 };

/**
 * Builds the frames of all hosts. A host gets several frames if its nodes are not adjacent, because the row wrapped or
 * the user moved them.
 * @param centreSpacing the distance between the centres of adjacent nodes
 */
export function buildHostFrames(
  cards: ReadonlyMap<string, NodeCardModel>,
  centres: ReadonlyMap<string, WorldPoint>,
  nodeSize: BoxSize,
  centreSpacing: BoxSize,
): readonly HostFrame[] {
  // First collect the groups of nodes that are on the same host and side by side. Each group gets one frame.
  const groups: { readonly host: string; readonly names: string[]; lastCentre: WorldPoint }[] = [];
  for (const name of sortNodesByHost(cards)) {
    const host = cards.get(name)?.host ?? '';
    const centre = centres.get(name);
    const hasHost = host !== '';
    if (!hasHost || centre === undefined) continue;
    const group = groups.at(-1);
    const continuesGroup =
      group?.host === host && centre.y === group.lastCentre.y && centre.x - group.lastCentre.x === centreSpacing.width;
    if (group !== undefined && continuesGroup) {
      group.names.push(name);
      group.lastCentre = centre;
    } else groups.push({ host, names: [name], lastCentre: centre });
  }
  return groups.map(({ host, names, lastCentre }) => {
    const [firstNode = ''] = names;
    const x = (centres.get(firstNode)?.x ?? 0) - nodeSize.width / 2 - framePadding.side;
    const y = lastCentre.y - nodeSize.height / 2 - framePadding.top;
    const hostCards = [...cards.values()].filter((card) => card.host === host);
    return {
      id: firstNode,
      host,
      x,
      y,
      width: lastCentre.x + nodeSize.width / 2 + framePadding.side - x,
      height: lastCentre.y + nodeSize.height / 2 + framePadding.side - y,
      areAllNodesUnreachable: hostCards.every(({ state }) => state === 'unknown'),
    };
  });
}
