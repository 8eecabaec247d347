import type { LabLink } from '../../../shared/model/link.ts';
import { faultWords } from '../../../shared/text/link-words.ts';
import { listed } from '../../../shared/text/sentences.ts';

/**
 * A line for each fault, e.g. `link in mgmt, node-1 to node-2: everything lost, for another 28 s`. Equal faults of both
 * directions, and of several networks, share a line.
 */
export function linkLines(links: readonly LabLink[], now = Date.now()): string[] {
  const wordsOf = ({ port, until, ...fault }: LabLink) => {
    const left = until === undefined ? '' : `, for another ${Math.max(0, Math.ceil((until - now) / 1000))} s`;
    return `${port === undefined ? '' : `, port ${port}`}: ${faultWords(fault)}${left}`;
  };
  const keyOf = (link: LabLink, from: string, to: string) => `${link.network} ${from} ${to}${wordsOf(link)}`;
  const places = new Map(links.map((link, at) => [keyOf(link, link.from, link.to), at]));
  const networks = new Map<string, readonly string[]>();
  for (const [at, link] of links.entries()) {
    const back = places.get(keyOf(link, link.to, link.from));
    if (back !== undefined && back < at) continue;
    const line = `${back === undefined ? `${link.from} to` : `between ${link.from} and`} ${link.to}${wordsOf(link)}`;
    networks.set(line, [...(networks.get(line) ?? []), link.network]);
  }
  return [...networks].map(([line, roles]) => `link in ${listed(roles)}, ${line}`);
}
