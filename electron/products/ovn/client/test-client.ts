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
 * @param endpoints `address` is the only address that clients know; by default they know all servers. `socket` is the
 *   path of the server's Unix socket in its node
 */
export function createNorthboundClient(
  from: ClientNode,
  tls: TlsFiles | null,
  endpoints: { readonly address?: string; readonly socket?: string } = {},
): TestClient {
  const { address, socket = '/var/run/ovn/ovnnb_db.sock' } = endpoints;
  const local = { address: `unix:${socket}`, node: from.node };
  const { sockets, subnets, nodes } = from;
  const transport = tls === null ? 'tcp' : 'ssl';
  const remotes =
    address === undefined
      ? nodes.map((node) => ({ address: `${transport}:${getNodeAddresses(node, subnets).address['mgmt']}:6641`, node }))
      : [{ address, node: null }];
  // The path `peer:ADDRESS [CERTIFICATE KEY AUTHORITY]` makes the client's node open the connection.
  const tlsPathsSuffix = tls === null ? '' : ` ${tls.certificate} ${tls.key} ${tls.authority}`;
  const getSocketPath = (remote: ServerEndpoint) =>
    remote === local ? socket : `peer:${remote.address}${tlsPathsSuffix}`;
  return {
    remotes,
    local,
    connect: (remote, events) =>
      connectOvsdb(remote.address, sockets.open(getSocketPath(remote)), events, getClientTimeouts(from)),
    // Leaves a request in the node, which deletes the rows of these series if the connection to Quorate is lost.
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
