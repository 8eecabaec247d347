import type { LabLink } from '../../../shared/model/link.ts';
import { describeLinkEffect } from '../../../shared/text/link-text.ts';
import { formatList } from '../../../shared/text/sentences.ts';

/**
 * Formats a line for each link fault, e.g. `link in mgmt, node-1 to node-2: everything lost, for another 28 s`. Equal
 * faults in both directions, or in several networks, share a line.
 */
export function formatLinkFaults(links: readonly LabLink[], now = Date.now()): string[] {
  const describeEffect = ({ port, until, ...fault }: LabLink) => {
    const remaining = until === undefined ? '' : `, for another ${Math.max(0, Math.ceil((until - now) / 1000))} s`;
    return `${port === undefined ? '' : `, port ${port}`}: ${describeLinkEffect(fault)}${remaining}`;
  };
  const toKey = (link: LabLink, from: string, to: string) => `${link.network} ${from} ${to}${describeEffect(link)}`;
  const indexByKey = new Map(links.map((link, index) => [toKey(link, link.from, link.to), index]));
  const networksByLine = new Map<string, readonly string[]>();
  for (const [index, link] of links.entries()) {
    const reverseIndex = indexByKey.get(toKey(link, link.to, link.from));
    const isSymmetric = reverseIndex !== undefined;
    // The line of the opposite direction already covers this fault.
    if (isSymmetric && reverseIndex < index) continue;
    const ends = isSymmetric ? `between ${link.from} and ${link.to}` : `${link.from} to ${link.to}`;
    const line = `${ends}${describeEffect(link)}`;
    networksByLine.set(line, [...(networksByLine.get(line) ?? []), link.network]);
  }
  return [...networksByLine].map(([line, networks]) => `link in ${formatList(networks)}, ${line}`);
}
