import { LabError } from '../../../shared/errors.ts';
import type { LabLink, LinkInput } from '../../../shared/model/link.ts';
import { includeClientNodes } from '../../engines/clients.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import { getLabelledAddresses } from '../../engines/nodes/addresses.ts';

/**
 * Validates requested link faults against a lab, and expands each into one fault per network that its two nodes share.
 * A client node counts as a node. A node counts as part of a network even while it is disconnected from it.
 * @param skipsUnlinked whether to skip a pair of nodes without a common network, instead of refusing it
 * @throws LabError 'input/unknown' | 'input/invalid'
 */
export function resolveRequestedLinks(
  lab: string,
  resources: FoundResources,
  links: readonly LinkInput[],
  { skipsUnlinked = false } = {},
): readonly LabLink[] {
  // For each node, its addresses by the name of the network.
  const addressesByNode = new Map(
    includeClientNodes(resources).nodes.map((node) => [node.node, getLabelledAddresses(node)]),
  );
  // Users refer to a network by its role, such as `mgmt`, rather than by its name on the engine.
  const networkNamesByRole = new Map(
    resources.networks.map(({ name, labels }) => [labels[labelKeys.role] ?? '', name]),
  );
  const requireKnown = (noun: string, field: string, name: string, known: ReadonlyMap<string, unknown>) => {
    if (known.has(name)) return;
    const fix = `It has ${[...known.keys()].join(', ')}.`;
    throw new LabError('input/unknown', `${lab} has no ${noun} "${name}".`, { field, fix });
  };
  return links.flatMap((link) => {
    const { from, to, network: requestedRole } = link;
    requireKnown('node', 'from', from, addressesByNode);
    requireKnown('node', 'to', to, addressesByNode);
    if (requestedRole !== undefined) requireKnown('network', 'network', requestedRole, networkNamesByRole);
    if (from === to)
      throw new LabError('input/invalid', `A link needs two nodes, but both are ${to}.`, { field: 'to' });
    const isRequested = (role: string) => requestedRole === undefined || requestedRole === role;
    const hasBothNodes = (networkName: string) =>
      [from, to].every((node) => addressesByNode.get(node)?.has(networkName));
    const sharedRoles = [...networkNamesByRole]
      .filter(([role, name]) => isRequested(role) && hasBothNodes(name))
      .map(([role]) => role);
    if (sharedRoles.length > 0 || skipsUnlinked) return sharedRoles.map((role) => toLabLink(link, role));
    const message = `${from} and ${to} are not both in ${requestedRole === undefined ? 'any network' : `the network ${requestedRole}`}.`;
    throw new LabError('input/invalid', message, { field: 'network' });
  });
}

/**
 * Builds the fault of a link on one network, without the fields that are not set.
 * @throws LabError 'input/invalid' if the jitter exceeds the delay
 */
function toLabLink({ from, to, delayMs, loss, jitterMs = 0, rateKbit, port }: LinkInput, network: string): LabLink {
  if (jitterMs > delayMs)
    throw new LabError('input/invalid', `A jitter of ${jitterMs} ms needs a delay of at least ${jitterMs} ms.`, {
      field: 'jitterMs',
    });
  return {
    from,
    to,
    delayMs,
    loss,
    ...(jitterMs === 0 ? {} : { jitterMs }),
    ...(rateKbit === undefined ? {} : { rateKbit }),
    ...(port === undefined ? {} : { port }),
    network,
  };
}
