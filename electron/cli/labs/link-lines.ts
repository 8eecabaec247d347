import type { LabLink } from '../../../shared/model/link.ts';
import { describeLinkEffect } from '../../../shared/text/link-text.ts';
import { formatList } from '../../../shared/text/sentences.ts';

/**
 * Formats a line for each link fault, e.g. `link in mgmt, node-1 to node-2: everything lost, for another 28 s`. Equal
 * faults in both directions, or in several networks, share a line.
 */
export function formatLinkFaults(links: readonly LabLink[], now = Date.now()): string[] {
  const formatEffectSuffix = ({ port, until, ...fault }: LabLink) => {
    const remainingTimeText =
      until === undefined ? '' : `, for another ${Math.max(0, Math.ceil((until - now) / 1000))} s`;
    return `${port === undefined ? '' : `, port ${port}`}: ${describeLinkEffect(fault)}${remainingTimeText}`;
  };
  const toKey = (link: LabLink, from: string, to: string) => `${link.network} ${from} ${to}${formatEffectSuffix(link)}`;
  const indexByKey = new Map(links.map((link, index) => [toKey(link, link.from, link.to), index]));
  const networksByFaultText = new Map<string, readonly string[]>();
  for (const [index, link] of links.entries()) {
    const reverseIndex = indexByKey.get(toKey(link, link.to, link.from));
    const isSymmetric = reverseIndex !== undefined;
    // The line of the opposite direction already covers this fault.
    if (isSymmetric && reverseIndex < index) continue;
    const endpointsText = isSymmetric ? `between ${link.from} and ${link.to}` : `${link.from} to ${link.to}`;
    const faultText = `${endpointsText}${formatEffectSuffix(link)}`;
    networksByFaultText.set(faultText, [...(networksByFaultText.get(faultText) ?? []), link.network]);
  }
  return [...networksByFaultText].map(([faultText, networks]) => `link in ${formatList(networks)}, ${faultText}`);
}
