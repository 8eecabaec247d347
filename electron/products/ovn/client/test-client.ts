import { getNodeAddresses } from '../../../core/recipes/lab-objects.ts';
import {
  getClientTimeouts,
  type ClientNode,
  type ServerEndpoint,
  type TestClient,
} from '../../../core/recipes/test-client.ts';
import { getNodeTlsFiles, type TlsFiles } from './tls-files.ts';
import { connectOvsdb, northboundSchemaName } from './connection.ts';
import { deleteSeriesRows } from './canary-rows.ts';

/**
 * Creates the test client with which drills and experiments write to the Northbound database from a node.
 * It connects to the servers' observed addresses, and to the deployed ones only where these are unknown.
 * @param tls the paths of the client's TLS files in its node; null if the lab was deployed with plain TCP
 * @param endpoints with `sharedAddress`, the client connects only to that address instead of to each server.
 *   `socketPath` is the server's Unix socket in the client's node
 */
export function createNorthboundClient(
  clientNode: ClientNode,
  tls: TlsFiles | null,
  endpoints: { readonly sharedAddress?: string; readonly socketPath?: string } = {},
): TestClient {
  const { sharedAddress, socketPath = '/var/run/ovn/ovnnb_db.sock' } = endpoints;
  const localEndpoint = { address: `unix:${socketPath}`, node: clientNode.node };
  const { sockets, subnets, replicaNodes, clientAddresses } = clientNode;
  const getDeployedAddress = (node: string) =>
    `${tls === null ? 'tcp' : 'ssl'}:${getNodeAddresses(node, subnets).addressByRole['mgmt']}:6641`;
  const remotes =
    sharedAddress === undefined
      ? replicaNodes.map((node) => ({ address: clientAddresses?.get(node) ?? getDeployedAddress(node), node }))
      : [{ address: [...(clientAddresses?.values() ?? [])][0] ?? sharedAddress, node: null }];
  // A path of the form `peer:ADDRESS [CERTIFICATE KEY CA]` makes the relay in the client's node connect to that
  // address.
  // The programs of a node find its certificate at the usual paths, even if it was added after the deploy.
  const { certificate, key, caCertificate } = tls ?? getNodeTlsFiles(clientNode.node);
  const getSocketPath = (remote: ServerEndpoint) => {
    if (remote === localEndpoint) return socketPath;
    return `peer:${remote.address}${remote.address.startsWith('ssl:') ? ` ${certificate} ${key} ${caCertificate}` : ''}`;
  };
  return {
    addresses: remotes,
    localEndpoint,
    connect: (remote, events) =>
      connectOvsdb(remote.address, sockets.open(getSocketPath(remote)), events, getClientTimeouts(clientNode)),
    // Stores a request in the node's relay. If the connection to Quorate is lost, the relay sends it, which deletes the
    // rows of these series.
    cleanUpIfKilled: (series) => {
      const request = {
        id: 'clean-up',
        method: 'transact',
        params: [northboundSchemaName, ...series.map(deleteSeriesRows)],
      };
      // The response to a deletion contains a count, and an error contains details (RFC 7047, 5.2.5 and 3.1).
      sockets.setRequestOnDisconnect({
        requestText: JSON.stringify(request),
        paths: remotes.map(getSocketPath),
        successText: '"count":',
        errorText: '"details"',
      });
    },
  };
}
