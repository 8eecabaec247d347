import { KnownLinks, noLinks } from '../../../shared/verdict/known-links.ts';
import type { FoundResources, FoundNode } from '../../engines/found-resources.ts';
import { getAuxiliaryRole, labelKeys } from '../../engines/labels.ts';
import { listDetachedAddresses, getLabelledAddresses } from '../../engines/nodes/addresses.ts';

/**
 * Builds the index of a lab's link faults from the engine's listing.
 * @param entryRole the role of the node through which all clients connect, e.g. `balancer`
 */
export function buildKnownLinks(
  { nodes, networks }: Pick<FoundResources, 'nodes' | 'networks'>,
  entryRole?: string,
): KnownLinks {
  if (networks.every(({ links = [] }) => links.length === 0)) return noLinks;
  return new KnownLinks({
    nodes: nodes.map((node) => ({
      name: node.node,
      state: node.state,
      cut: listDetachedAddresses(node).length > 0,
      ...(getAuxiliaryRole(node.labels) === entryRole ? { entry: true } : {}),
      addresses: [...getLabelledAddresses(node).keys()].map((network) => ({ network })),
    })),
    networks: networks.map(({ name, labels, links = [] }) => ({ name, role: labels[labelKeys.role] ?? '', links })),
  });
}

/**
 * The timeout factor grows by 1 for each 500 ms of link delay, because a login and a write take about ten round trips.
 */
const delayPerFactorMs = 500;
const maxTimeoutFactor = 10;

/**
 * Returns the factor by which timeouts are multiplied for these link faults.
 * @param delayWeight multiplies the link delay, for a database whose writes need many round trips
 */
export const getLinkTimeoutFactor = ({ worstDelayMs }: KnownLinks, delayWeight = 1): number =>
  Math.min(maxTimeoutFactor, 1 + Math.round((delayWeight * worstDelayMs) / delayPerFactorMs));

/** Raises the nodes' timeout factor while links are slow, so that a late response is not mistaken for none. */
export function withTimeoutFactor(nodes: readonly FoundNode[], links: KnownLinks): readonly FoundNode[] {
  const factor = getLinkTimeoutFactor(links);
  return factor === 1 ? nodes : nodes.map((node) => ({ ...node, timeoutFactor: (node.timeoutFactor ?? 1) * factor }));
}
