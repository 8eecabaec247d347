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
  readonly authority: string;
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
  endpoints: { readonly address?: string; readonly socket?: string } = {},
): TestClient {
  const { address, socket = '/var/run/ovn/ovnnb_db.sock' } = endpoints;
  const localEndpoint = { address: `unix:${socket}`, node: clientNode.node };
  const { sockets, subnets, nodes } = clientNode;
  const transport = tls === null ? 'tcp' : 'ssl';
  const remotes =
    address === undefined
      ? nodes.map((node) => ({ address: `${transport}:${getNodeAddresses(node, subnets).address['mgmt']}:6641`, node }))
      : [{ address, node: null }];
  // A path of the form `peer:ADDRESS [CERTIFICATE KEY CA]` makes the relay in the client's node connect to that
  // address.
  const tlsPathsSuffix = tls === null ? '' : ` ${tls.certificate} ${tls.key} ${tls.authority}`;
  const getSocketPath = (remote: ServerEndpoint) =>
    remote === localEndpoint ? socket : `peer:${remote.address}${tlsPathsSuffix}`;
  return {
    remotes,
    local: localEndpoint,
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
        text: JSON.stringify(request),
        paths: remotes.map(getSocketPath),
        done: '"count":',
        refused: '"details"',
      });
    },
  };
}
