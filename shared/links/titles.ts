import { isFaultFree } from './reach.ts';
import type { LinkInput } from '../model/link.ts';
import { describeLinkEffect } from '../text/link-text.ts';

/**
 * Returns the title of a change of links, e.g. `Set the link between node-1 and node-2: 50 ms later`, or
 * `Repair 6 links`.
 */
export function formatLinkChangeTitle(links: readonly LinkInput[]): string {
  const verb = links.every(isFaultFree) ? 'Repair' : 'Set';
  const pairs = new Set(links.map(({ from, to }) => JSON.stringify([from, to].toSorted())));
  const isOneWay = new Set(links.map(({ from }) => from)).size === 1;
  const { from, to } = links[0] ?? { from: '', to: '' };
  const singleLink = isOneWay ? `the link from ${from} to ${to}` : `the link between ${from} and ${to}`;
  const subject = pairs.size === 1 ? singleLink : `${pairs.size} links`;
  const distinctDetails = [...new Set(links.map(describeDetails))];
  const commonDetails = distinctDetails.length === 1 ? distinctDetails[0] : '';
  return `${verb} ${subject}${commonDetails}`;
}

function describeDetails(link: LinkInput): string {
  const { network, port } = link;
  const scope = `${network === undefined ? '' : ` in ${network}`}${port === undefined ? '' : `, port ${port}`}`;
  return isFaultFree(link) ? scope : `${scope}: ${describeLinkEffect(link)}`;
}
