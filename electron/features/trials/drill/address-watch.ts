import { NetlinkAddressParser } from './netlink-addresses.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import type { ServerEndpoint } from '../../../core/recipes/test-client.ts';

/**
 * Watches a virtual IP address move between nodes, through the netlink messages of their kernels. A drill uses it to
 * time the move.
 * @param onArrival called with the node that received the address, and the time. Not called for the node that had it at
 *   first, nor for nodes that do not respond
 * @returns a function that stops watching
 */
export function watchAddress(
  socketsByNode: ReadonlyMap<string, Pick<NodeSockets, 'listen'>>,
  address: string,
  onArrival: (node: string, at: Millis | null) => void,
): () => void {
  const unsubscribers = [...socketsByNode].map(([node, sockets]) => {
    const parser = new NetlinkAddressParser();
    /** Whether this node has the address. Null until the node has sent its initial list of addresses. */
    let hasAddress: boolean | null = null;
    // Errors need no handling: a broken node simply sends no more messages.
    return sockets.listen('addresses:', (bytes, at) => {
      const events = parser.read(bytes);
      const isInitialList = hasAddress === null;
      hasAddress ??= false;
      for (const { isPresent } of events.filter((one) => one.address === address)) {
        if (isPresent && !hasAddress && !isInitialList) onArrival(node, at);
        hasAddress = isPresent;
      }
    });
  });
  return () => {
    for (const stop of unsubscribers) stop();
  };
}

/**
 * Returns the virtual IP address that clients write to, which the product moves between nodes. Returns null if there is
 * none.
 * @param remotes the endpoints to which clients connect
 * @returns the address, and the name that the product gives it, e.g. `VirtualIP`
 */
export function findVirtualAddress(
  { entities: productView }: LabView,
  remotes: readonly ServerEndpoint[],
): { readonly name: string; readonly address: string } | null {
  // A remote that belongs to no single node uses a virtual address. The IP address is the second field of e.g.
  // `tcp:10.0.0.100:6641`.
  const virtualAddresses = remotes.flatMap(({ address, node }) => (node === null ? [address.split(':')[1] ?? ''] : []));
  for (const { kind, name, facts } of productView?.entities ?? []) {
    const address = facts.find(({ value }) => virtualAddresses.includes(value))?.value;
    if (kind === 'address' && address !== undefined) return { name, address };
  }
  return null;
}
