import { describeLinkEffect } from './link-text.ts';
import type { LinkState } from '../model/link.ts';
import { compareNames } from './name-order.ts';
import { formatList, plural } from './sentences.ts';

type Direction = Pick<LinkState, 'from' | 'to'>;

/** How many groups of links a sentence names. */
const maxClauses = 3;

/**
 * Formats a sorted list of nodes, abbreviated if it is long, e.g. `node-1 and node-2`, or
 * `node-1, node-2, node-3 and 22 others`.
 */
export function formatNodeList(names: readonly string[], conjunction: 'and' | 'or' = 'and'): string {
  const nodes = names.toSorted(compareNames);
  return formatList(nodes.length <= 4 ? nodes : [...nodes.slice(0, 3), `${nodes.length - 3} others`], conjunction);
}

/**
 * Describes cut links in a sentence without a full stop, e.g. `The link between node-2 and node-3 is cut`,
 * `node-1 is cut off from node-2 and node-3`, or `node-1 receives nothing from node-2`.
 */
export function describeCuts(cuts: readonly Direction[]): string {
  const directions = new Set(cuts.map(({ from, to }) => `${from} ${to}`));
  const isTwoWay = ({ from, to }: Direction) => directions.has(`${to} ${from}`);
  const [first] = cuts;
  const isSingleLink = first !== undefined && directions.size === 2 && isTwoWay(first);
  if (isSingleLink) return `The link between ${formatList([first.from, first.to].toSorted(compareNames))} is cut`;
  const oneWay = cuts.filter((one) => !isTwoWay(one));
  const clauses = [
    ...groupCuts(cuts.filter(isTwoWay)).map(
      ([group, others]) =>
        `${formatNodeList(group)} ${plural(group.length, 'is', 'are')} cut off from ${formatNodeList(others)}`,
    ),
    ...groupCuts(oneWay).map(
      ([group, others]) =>
        `${formatNodeList(group)} ${plural(group.length, 'receives', 'receive')} nothing from ${formatNodeList(others)}`,
    ),
  ];
  return [...clauses.slice(0, maxClauses), ...(clauses.length > maxClauses ? ['more links are cut'] : [])].join('; ');
}

/**
 * Groups cuts into pairs `[receivers, senders]`, in which none of the receivers hears from any of the senders.
 * Receivers that miss exactly the same senders share a pair. Those that miss the most senders come first, so a
 * partition is described from its smaller side. Two nodes are only paired once. Returns at most `maxClauses + 1` pairs,
 * which is enough to tell that a sentence omits some.
 */
function groupCuts(cuts: readonly Direction[]): readonly (readonly [readonly string[], readonly string[]])[] {
  const cutSendersByReceiver = new Map<string, Set<string>>();
  for (const { from, to } of cuts)
    cutSendersByReceiver.set(to, (cutSendersByReceiver.get(to) ?? new Set<string>()).add(from));
  const pairs: [string[], string[]][] = [];
  const sendersOf = (node: string) => [...(cutSendersByReceiver.get(node) ?? [])];
  const receivers = [...cutSendersByReceiver.keys()].toSorted(
    (a, b) => (cutSendersByReceiver.get(b)?.size ?? 0) - (cutSendersByReceiver.get(a)?.size ?? 0) || compareNames(a, b),
  );
  for (const node of receivers) {
    const senders = sendersOf(node);
    if (senders.length === 0 || pairs.length > maxClauses) continue;
    const similarReceivers = receivers.filter(
      (receiver) =>
        cutSendersByReceiver.get(receiver)?.size === senders.length &&
        senders.every((sender) => cutSendersByReceiver.get(receiver)?.has(sender)),
    );
    pairs.push([similarReceivers, senders]);
    // Remove the cuts that this pair describes, in both directions.
    for (const receiver of similarReceivers) {
      cutSendersByReceiver.delete(receiver);
      for (const sender of senders) cutSendersByReceiver.get(sender)?.delete(receiver);
    }
  }
  return pairs;
}

/** Describes link faults other than cuts, e.g. `The link between node-1 and node-2 is delayed by 700 ms`. */
export function describeSlowLinks(links: readonly LinkState[]): string {
  const nodes = [...new Set(links.flatMap(({ from, to }) => [from, to]))].toSorted(compareNames);
  const faults = [...new Set(links.map(describeLinkEffect))];
  const commonNode = nodes.find((node) => links.every(({ from, to }) => from === node || to === node));
  const describeSubject = () => {
    if (nodes.length === 2) return `The link between ${formatList(nodes)} is`;
    if (commonNode === undefined) return `Links between ${formatNodeList(nodes)} are`;
    return `${commonNode}'s links to ${formatNodeList(nodes.filter((node) => node !== commonNode))} are`;
  };
  const subject = describeSubject();
  // If the only fault is a plain delay, take its amount from e.g. `700 ms later`.
  const delay = faults.length === 1 ? /^([^,]+) later$/.exec(faults.join())?.[1] : undefined;
  if (delay !== undefined) return `${subject} delayed by ${delay}`;
  const more = faults.length > maxClauses ? ['and more'] : [];
  return `${subject} bad (${[...faults.slice(0, maxClauses), ...more].join('; ')})`;
}
