import { describeLinkEffect } from './link-text.ts';
import type { LinkState } from '../model/link.ts';
import { compareNames } from './name-order.ts';
import { formatList, plural } from './sentences.ts';

type Direction = Pick<LinkState, 'from' | 'to'>;

/** None of the receivers gets packets from any of the senders. */
interface CutGroup {
  readonly receivers: readonly string[];
  readonly senders: readonly string[];
}

/** The maximum number of clauses in a sentence about links. */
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
  const [firstCut] = cuts;
  const isSingleLink = firstCut !== undefined && directions.size === 2 && isTwoWay(firstCut);
  if (isSingleLink) return `The link between ${formatList([firstCut.from, firstCut.to].toSorted(compareNames))} is cut`;
  const oneWayCuts = cuts.filter((cut) => !isTwoWay(cut));
  const clauses = [
    ...groupCuts(cuts.filter(isTwoWay)).map(
      ({ receivers, senders }) =>
        `${formatNodeList(receivers)} ${plural(receivers.length, 'is', 'are')} cut off from ${formatNodeList(senders)}`,
    ),
    ...groupCuts(oneWayCuts).map(
      ({ receivers, senders }) =>
        `${formatNodeList(receivers)} ${plural(receivers.length, 'receives', 'receive')} nothing from ${formatNodeList(senders)}`,
    ),
  ];
  return [...clauses.slice(0, maxClauses), ...(clauses.length > maxClauses ? ['more links are cut'] : [])].join('; ');
}

/**
 * Groups the receivers that are cut off from exactly the same senders. The receivers with the most cuts come first, so
 * a partition is described from its smaller side. A cut in both directions appears in only one group. Returns at most
 * `maxClauses + 1` groups, which is enough to tell that a sentence omits some.
 */
function groupCuts(cuts: readonly Direction[]): readonly CutGroup[] {
  const cutSendersByReceiver = new Map<string, Set<string>>();
  for (const { from, to } of cuts)
    cutSendersByReceiver.set(to, (cutSendersByReceiver.get(to) ?? new Set<string>()).add(from));
  const groups: CutGroup[] = [];
  const listCutSenders = (node: string) => [...(cutSendersByReceiver.get(node) ?? [])];
  const countCuts = (node: string) => cutSendersByReceiver.get(node)?.size ?? 0;
  const receivers = [...cutSendersByReceiver.keys()].toSorted(
    (a, b) => countCuts(b) - countCuts(a) || compareNames(a, b),
  );
  for (const node of receivers) {
    const senders = listCutSenders(node);
    if (senders.length === 0 || groups.length > maxClauses) continue;
    const similarReceivers = receivers.filter(
      (receiver) =>
        cutSendersByReceiver.get(receiver)?.size === senders.length &&
        senders.every((sender) => cutSendersByReceiver.get(receiver)?.has(sender)),
    );
    groups.push({ receivers: similarReceivers, senders });
    // Remove the cuts that this group describes, in both directions.
    for (const receiver of similarReceivers) {
      cutSendersByReceiver.delete(receiver);
      for (const sender of senders) cutSendersByReceiver.get(sender)?.delete(receiver);
    }
  }
  return groups;
}

/** Describes link faults other than cuts, e.g. `The link between node-1 and node-2 is delayed by 700 ms`. */
export function describeSlowLinks(links: readonly LinkState[]): string {
  const nodes = [...new Set(links.flatMap(({ from, to }) => [from, to]))].toSorted(compareNames);
  const effects = [...new Set(links.map(describeLinkEffect))];
  const commonNode = nodes.find((node) => links.every(({ from, to }) => from === node || to === node));
  const describeSubject = () => {
    if (nodes.length === 2) return `The link between ${formatList(nodes)} is`;
    if (commonNode === undefined) return `Links between ${formatNodeList(nodes)} are`;
    return `${commonNode}'s links to ${formatNodeList(nodes.filter((node) => node !== commonNode))} are`;
  };
  const subject = describeSubject();
  // A plain delay is described as e.g. `700 ms later`.
  const [firstEffect = ''] = effects;
  const delay = effects.length === 1 ? /^([^,]+) later$/.exec(firstEffect)?.[1] : undefined;
  if (delay !== undefined) return `${subject} delayed by ${delay}`;
  const more = effects.length > maxClauses ? ['and more'] : [];
  return `${subject} bad (${[...effects.slice(0, maxClauses), ...more].join('; ')})`;
}
