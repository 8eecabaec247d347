import { faultWords } from './link-words.ts';
import type { LinkState } from '../model/link.ts';
import { compareNames } from './name-order.ts';
import { listed, plural } from './sentences.ts';

type Direction = Pick<LinkState, 'from' | 'to'>;

/** How many groups of links a sentence names. */
const mostClauses = 3;

/** E.g. `node-1 and node-2`, or `node-1, node-2, node-3 and 22 others`. */
export function someNodes(names: readonly string[], word: 'and' | 'or' = 'and'): string {
  const nodes = names.toSorted(compareNames);
  return listed(nodes.length <= 4 ? nodes : [...nodes.slice(0, 3), `${nodes.length - 3} others`], word);
}

/**
 * Cut directions in a sentence without a full stop, e.g. `The link between node-2 and node-3 is cut`,
 * `node-1 is cut off from node-2 and node-3`, or `node-1 receives nothing from node-2`.
 */
export function cutSummary(cuts: readonly Direction[]): string {
  const all = new Set(cuts.map(({ from, to }) => `${from} ${to}`));
  const isTwoWay = ({ from, to }: Direction) => all.has(`${to} ${from}`);
  const [first] = cuts;
  if (first !== undefined && all.size === 2 && isTwoWay(first))
    return `The link between ${listed([first.from, first.to].toSorted(compareNames))} is cut`;
  const oneWay = cuts.filter((one) => !isTwoWay(one));
  const clauses = [
    ...sidesIn(cuts.filter(isTwoWay)).map(
      ([these, others]) => `${someNodes(these)} ${plural(these.length, 'is', 'are')} cut off from ${someNodes(others)}`,
    ),
    ...sidesIn(oneWay).map(
      ([these, others]) =>
        `${someNodes(these)} ${plural(these.length, 'receives', 'receive')} nothing from ${someNodes(others)}`,
    ),
  ];
  return [...clauses.slice(0, mostClauses), ...(clauses.length > mostClauses ? ['more links are cut'] : [])].join('; ');
}

/**
 * Receivers that have the same senders, each with these. The smaller side comes first, and each pair of nodes is named
 * once.
 */
function sidesIn(cuts: readonly Direction[]): readonly (readonly [readonly string[], readonly string[]])[] {
  const senders = new Map<string, Set<string>>();
  for (const { from, to } of cuts) senders.set(to, (senders.get(to) ?? new Set<string>()).add(from));
  const sides: [string[], string[]][] = [];
  const sendersOf = (node: string) => [...(senders.get(node) ?? [])];
  const receivers = [...senders.keys()].toSorted(
    (a, b) => (senders.get(b)?.size ?? 0) - (senders.get(a)?.size ?? 0) || compareNames(a, b),
  );
  for (const node of receivers) {
    const others = sendersOf(node);
    if (others.length === 0 || sides.length > mostClauses) continue;
    const these = receivers.filter(
      (one) => senders.get(one)?.size === others.length && others.every((other) => senders.get(one)?.has(other)),
    );
    sides.push([these, others]);
    for (const one of these) {
      senders.delete(one);
      for (const other of others) senders.get(other)?.delete(one);
    }
  }
  return sides;
}

/** Faults that are no cuts, e.g. `The link between node-1 and node-2 is delayed by 700 ms`. */
export function slowSummary(links: readonly LinkState[]): string {
  const nodes = [...new Set(links.flatMap(({ from, to }) => [from, to]))].toSorted(compareNames);
  const faults = [...new Set(links.map(faultWords))];
  const centre = nodes.find((node) => links.every(({ from, to }) => from === node || to === node));
  const which =
    nodes.length === 2
      ? `The link between ${listed(nodes)} is`
      : centre === undefined
        ? `Links between ${someNodes(nodes)} are`
        : `${centre}'s links to ${someNodes(nodes.filter((node) => node !== centre))} are`;
  const delay = faults.length === 1 ? /^([^,]+) later$/.exec(faults.join())?.[1] : undefined;
  if (delay !== undefined) return `${which} delayed by ${delay}`;
  const more = faults.length > mostClauses ? ['and more'] : [];
  return `${which} bad (${[...faults.slice(0, mostClauses), ...more].join('; ')})`;
}
