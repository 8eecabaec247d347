import { LabError } from '../../../shared/errors.ts';
import type { LabLink, LinkInput } from '../../../shared/model/link.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import { getLabelledAddresses } from '../../engines/nodes/addresses.ts';

/**
 * Validates requested link faults against a lab, and expands each into one fault per network that its two nodes share.
 * Only the lab's own networks count, including those from which a node is currently disconnected.
 * @param skipsUnlinked whether to skip a pair of nodes without a common network, instead of refusing it
 * @throws LabError 'input/unknown' | 'input/invalid'
 */
export function resolveRequestedLinks(
  lab: string,
  found: FoundResources,
  links: readonly LinkInput[],
  { skipsUnlinked = false } = {},
): readonly LabLink[] {
  const addresses = new Map(found.nodes.map((node) => [node.node, getLabelledAddresses(node)]));
  const networks = new Map(found.networks.map(({ name, labels }) => [labels[labelKeys.role] ?? '', name]));
  const requireKnown = (what: string, field: string, name: string, known: ReadonlyMap<string, unknown>) => {
    if (known.has(name)) return;
    const fix = `It has ${[...known.keys()].join(', ')}.`;
    throw new LabError('input/unknown', `${lab} has no ${what} "${name}".`, { field, fix });
  };
  return links.flatMap((link) => {
    const { from, to, network } = link;
    requireKnown('node', 'from', from, addresses);
    requireKnown('node', 'to', to, addresses);
    if (network !== undefined) requireKnown('network', 'network', network, networks);
    if (from === to)
      throw new LabError('input/invalid', `A link needs two nodes, but both are ${to}.`, { field: 'to' });
    const roles = [...networks]
      .filter(([role, name]) => (network ?? role) === role && [from, to].every((end) => addresses.get(end)?.has(name)))
      .map(([role]) => role);
    if (roles.length > 0 || skipsUnlinked) return roles.map((role) => toLabLink(link, role));
    const message = `${from} and ${to} are not both in ${network === undefined ? 'any network' : `the network ${network}`}.`;
    throw new LabError('input/invalid', message, { field: 'network' });
  });
}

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
