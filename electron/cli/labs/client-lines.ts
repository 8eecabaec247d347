import type { ClientNodeView } from '../../../shared/model/client-node.ts';
import { formatTable } from '../cli.ts';

/** Formats the table of a lab's client nodes, with the number of connections that each node has with them. */
export function formatClientNodes(clients: readonly ClientNodeView[]): readonly string[] {
  const hasZones = clients.some(({ zone }) => zone !== undefined);
  return formatTable([
    ['CLIENT', ...(hasZones ? ['ZONE'] : []), 'STATE', 'ADDRESSES', 'IMAGE', 'CONNECTIONS'],
    ...clients.map(({ name, zone = '', state, addresses, image, proxy, connections }) => [
      name,
      ...(hasZones ? [zone] : []),
      state,
      addresses.map(({ address }) => address).join(' '),
      proxy === undefined ? image : `${image}, with ${proxy}`,
      connections?.length === 0
        ? 'none'
        : (connections ?? []).map(({ node, count }) => `${count} to ${node}`).join(', '),
    ]),
  ]);
}
