import type { ClientNodeView } from '../../../../../shared/model/client-node.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { listClientLinks, listClientNodes, toNamedClient } from '../../../../engines/clients.ts';
import type { FoundNode, FoundResources } from '../../../../engines/found-resources.ts';
import { labelKeys } from '../../../../engines/labels.ts';
import { getLabelledAddresses } from '../../../../engines/nodes/addresses.ts';

/** Adds a lab's client nodes to its finished view, so that nothing else in the view can depend on them. */
export function withClientViews(
  view: LabView,
  resources: FoundResources,
  countConnections: (client: FoundNode) => ClientNodeView['connections'],
): LabView {
  const clientNodes = listClientNodes(resources);
  if (clientNodes.length === 0) return view;
  const links = listClientLinks(resources);
  const clients = clientNodes.map((client): ClientNodeView => {
    const { node, labels, state, since, attachedNetworks } = client;
    const proxy = labels[labelKeys.proxy];
    const connections = countConnections(client);
    return {
      ...toNamedClient(client),
      image: labels[labelKeys.applicationImage] ?? '',
      state,
      since,
      addresses: [...getLabelledAddresses(client)].map(([network, address]) => ({
        network,
        address,
        connected: attachedNetworks.some((one) => one.network === network),
      })),
      ...(proxy === undefined ? {} : { proxy }),
      links: links.filter(({ from, to }) => from === node || to === node),
      ...(connections === undefined ? {} : { connections }),
    };
  });
  return { ...view, clients };
}
