import type { ClientNodeView } from '../../../../../shared/model/client-node.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { listClientLinks, listClientNodes, toNamedClient } from '../../../../engines/clients.ts';
import { labelKeys } from '../../../../engines/labels.ts';
import { getLabelledAddresses } from '../../../../engines/nodes/addresses.ts';
import type { PassContext } from '../pass.ts';

/** Adds a lab's client nodes to its finished view, so that nothing else in the view can depend on them. */
export function withClientViews(view: LabView, { resources: { listing: resources }, observers }: PassContext): LabView {
  const clientNodes = listClientNodes(resources);
  if (clientNodes.length === 0) return view;
  const links = listClientLinks(resources);
  const clients = clientNodes.map((client): ClientNodeView => {
    const { node, labels, state, since, attachedNetworks } = client;
    const proxy = labels[labelKeys.proxy];
    const connections = observers?.clientConnections?.count(client);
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
