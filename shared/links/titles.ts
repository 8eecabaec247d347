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
  const [{ from = '', to = '' } = {}] = links;
  const singleLink = isOneWay ? `the link from ${from} to ${to}` : `the link between ${from} and ${to}`;
  // The details are only shown if they are the same for all links.
  const [details = '', ...others] = new Set(links.map(describeDetails));
  return `${verb} ${pairs.size === 1 ? singleLink : `${pairs.size} links`}${others.length === 0 ? details : ''}`;
}

function describeDetails(link: LinkInput): string {
  const { network, port } = link;
  const where = `${network === undefined ? '' : ` in ${network}`}${port === undefined ? '' : `, port ${port}`}`;
  return isFaultFree(link) ? where : `${where}: ${describeLinkEffect(link)}`;
}
