import type { LinkInput } from '../model/link.ts';

type LinkDirection = Pick<LinkInput, 'from' | 'to'>;

/**
 * Lists the directions of all links between two sets of nodes, each once. The sets may overlap. If both are the same
 * single node, the result is the link from that node to itself, so that setting it is refused.
 */
export function listDirectionsBetween(
  senders: readonly string[],
  receivers: readonly string[],
  isOneWay: boolean,
): readonly LinkDirection[] {
  const pairs = senders.flatMap((from) => receivers.map((to) => ({ from, to })));
  const directions = pairs
    .filter(({ from, to }) => from !== to || pairs.length === 1)
    .flatMap((pair) => (isOneWay ? [pair] : [pair, { from: pair.to, to: pair.from }]));
  return [...new Map(directions.map((one) => [`${one.from} ${one.to}`, one])).values()];
}
