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

/** A frame on the canvas around adjacent nodes that run on the same host, in world units. */
export interface HostFrame extends WorldPoint, BoxSize {
  /** An id that is unique on the canvas. */
  readonly id: string;
  readonly host: string;
  /** Whether all nodes of the host are unreachable. */
  readonly isAway: boolean;
}

/** The distance of a frame from its nodes, in world units. It is larger at the top, for the host's name. */
const gap = { side: 7, top: 18 };

/**
 * Builds the frames of all hosts. A host gets several frames if its nodes are not adjacent, because the row wrapped or
 * the user moved them.
 * @param box the size of a node in world units
 * @param pitch the distance between the centres of neighbours
 */
export function buildHostFrames(
  cards: ReadonlyMap<string, NodeCardModel>,
  positions: ReadonlyMap<string, WorldPoint>,
  box: BoxSize,
  pitch: BoxSize,
): readonly HostFrame[] {
  // First collect the groups of nodes that are on the same host and side by side. Each group gets one frame.
  const groups: { readonly host: string; readonly names: string[]; last: WorldPoint }[] = [];
  for (const name of sortNodesByHost(cards)) {
    const host = cards.get(name)?.host ?? '';
    const position = positions.get(name);
    if (host === '' || position === undefined) continue;
    const group = groups.at(-1);
    const continuesGroup =
      group?.host === host && position.y === group.last.y && position.x - group.last.x === pitch.width;
    if (group !== undefined && continuesGroup) {
      group.names.push(name);
      group.last = position;
    } else groups.push({ host, names: [name], last: position });
  }
  return groups.map(({ host, names, last }) => {
    const [first = ''] = names;
    const x = (positions.get(first)?.x ?? 0) - box.width / 2 - gap.side;
    const y = last.y - box.height / 2 - gap.top;
    const hostCards = [...cards.values()].filter((card) => card.host === host);
    return {
      id: first,
      host,
      x,
      y,
      width: last.x + box.width / 2 + gap.side - x,
      height: last.y + box.height / 2 + gap.side - y,
      isAway: hostCards.every(({ state }) => state === 'unknown'),
    };
  });
}
