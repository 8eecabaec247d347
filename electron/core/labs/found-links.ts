import { KnownLinks, noLinks } from '../../../shared/verdict/known-links.ts';
import type { Found, FoundNode } from '../../engines/found.ts';
import { auxiliaryRole, label } from '../../engines/labels.ts';
import { detachedAddresses, labelledAddresses } from '../../engines/nodes/addresses.ts';

/** The faults of links according to the engine. @param entryRole see `RecipeInfo.entryRole` */
export function linksOf({ nodes, networks }: Pick<Found, 'nodes' | 'networks'>, entryRole?: string): KnownLinks {
  if (networks.every(({ links = [] }) => links.length === 0)) return noLinks;
  return new KnownLinks({
    nodes: nodes.map((node) => ({
      name: node.node,
      state: node.state,
      cut: detachedAddresses(node).length > 0,
      ...(auxiliaryRole(node.labels) === entryRole ? { entry: true } : {}),
      addresses: [...labelledAddresses(node).keys()].map((network) => ({ network })),
    })),
    networks: networks.map(({ name, labels, links = [] }) => ({ name, role: labels[label.role] ?? '', links })),
  });
}

/**
 * Milliseconds on a link for which the usual time limits are added once more. A login and a write take about ten round
 * trips.
 */
const perFactor = 500;
const largestFactor = 10;

/** How many times as long as usual a response can take with these links. @param weight see `ClientSpec.linkWeight` */
export const timeoutFactorOf = ({ slowest }: KnownLinks, weight = 1): number =>
  Math.min(largestFactor, 1 + Math.round((weight * slowest) / perFactor));

/** Gives the nodes more time while links are slow, so that a late response is not taken for none. */
export function withTimeoutFactor(nodes: readonly FoundNode[], links: KnownLinks): readonly FoundNode[] {
  const factor = timeoutFactorOf(links);
  return factor === 1 ? nodes : nodes.map((node) => ({ ...node, timeoutFactor: (node.timeoutFactor ?? 1) * factor }));
}
