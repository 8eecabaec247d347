import { AddressMessages } from './netlink-addresses.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import type { Remote } from '../../../core/recipes/test-client.ts';

/**
 * Watches an address that moves between nodes, with messages from the kernels of the nodes.
 * @param onArrival called with the node that got the address, and the time. Not called for the node that had it
 * at first, nor for nodes that do not respond
 * @returns a function that stops it
 */
export function watchAddress(
  nodes: ReadonlyMap<string, Pick<NodeSockets, 'listen'>>,
  address: string,
  onArrival: (node: string, at: Millis | null) => void,
): () => void {
  const stops = [...nodes].map(([node, sockets]) => {
    const messages = new AddressMessages();
    /** Null until the node has sent its list of addresses. */
    let isHere: boolean | null = null;
    // A broken node sends no more messages.
    return sockets.listen('addresses:', (bytes, at) => {
      const news = messages.read(bytes);
      const wasHere = isHere;
      isHere ??= false;
      for (const { isThere } of news.filter((one) => one.address === address)) {
        if (isThere && !isHere && wasHere !== null) onArrival(node, at);
        isHere = isThere;
      }
    });
  });
  return () => {
    for (const stop of stops) stop();
  };
}

/**
 * The address that the product moves between nodes for its clients, with its name, e.g. `VirtualIP`. Null if
 * there is none.
 */
export function movingAddress(
  { entities }: LabView,
  remotes: readonly Remote[],
): { readonly name: string; readonly address: string } | null {
  const written = remotes.flatMap(({ address, node }) => (node === null ? [address.split(':')[1] ?? ''] : []));
  for (const { kind, name, facts } of entities?.entities ?? []) {
    const address = facts.find(({ value }) => written.includes(value))?.value;
    if (kind === 'address' && address !== undefined) return { name, address };
  }
  return null;
}
