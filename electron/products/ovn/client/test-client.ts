import { getNodeAddresses } from '../../../core/recipes/lab-objects.ts';
import {
  getClientTimeouts,
  type ClientNode,
  type ServerEndpoint,
  type TestClient,
} from '../../../core/recipes/test-client.ts';
import { connectOvsdb, northboundSchemaName } from './connection.ts';
import { deleteSeriesRows } from './canary-rows.ts';

/** The absolute paths, in a node, of a client's certificate, private key and CA certificate. */
export interface TlsFiles {
  readonly certificate: string;
  readonly key: string;
  readonly caCertificate: string;
}

/**
 * Creates the test client with which drills and experiments write to the Northbound database from a node.
 * @param tls the paths of the client's TLS files in its node; null for plain TCP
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
  const { sockets, subnets, replicaNodes } = clientNode;
  const transport = tls === null ? 'tcp' : 'ssl';
  const remotes =
    sharedAddress === undefined
      ? replicaNodes.map((node) => ({
          address: `${transport}:${getNodeAddresses(node, subnets).addressByRole['mgmt']}:6641`,
          node,
        }))
      : [{ address: sharedAddress, node: null }];
  // A path of the form `peer:ADDRESS [CERTIFICATE KEY CA]` makes the relay in the client's node connect to that
  // address.
  const tlsPathsSuffix = tls === null ? '' : ` ${tls.certificate} ${tls.key} ${tls.caCertificate}`;
  const getSocketPath = (remote: ServerEndpoint) =>
    remote === localEndpoint ? socketPath : `peer:${remote.address}${tlsPathsSuffix}`;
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
