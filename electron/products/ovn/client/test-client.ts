import { placeOf } from '../../../core/recipes/lab-objects.ts';
import { timeoutsOf, type ClientNode, type Remote, type TestClient } from '../../../core/recipes/test-client.ts';
import { connectOvsdb, schema } from './connection.ts';
import { deleteRows } from './rows.ts';

/** Absolute paths in a node. */
export interface Tls {
  readonly certificate: string;
  readonly key: string;
  readonly authority: string;
}

/**
 * A client of the Northbound database.
 * @param tls the client's files in its node; null for plain TCP
 * @param where `address`: the one address that clients know; without it they know all servers. `socket`: the server's
 *   path in its node
 */
export function northboundClient(
  from: ClientNode,
  tls: Tls | null,
  where: { readonly address?: string; readonly socket?: string } = {},
): TestClient {
  const { address, socket = '/var/run/ovn/ovnnb_db.sock' } = where;
  const local = { address: `unix:${socket}`, node: from.node };
  const { sockets, subnets, nodes } = from;
  const transport = tls === null ? 'tcp' : 'ssl';
  const remotes =
    address === undefined
      ? nodes.map((node) => ({ address: `${transport}:${placeOf(node, subnets).address['mgmt']}:6641`, node }))
      : [{ address, node: null }];
  const files = tls === null ? '' : ` ${tls.certificate} ${tls.key} ${tls.authority}`;
  const pathOf = (remote: Remote) => (remote === local ? socket : `peer:${remote.address}${files}`);
  return {
    remotes,
    local,
    connect: (remote, events) => connectOvsdb(remote.address, sockets.open(pathOf(remote)), events, timeoutsOf(from)),
    cleanUpIfKilled: (series) => {
      const request = { id: 'clean-up', method: 'transact', params: [schema, ...series.map(deleteRows)] };
      // A deletion is answered with a count, and an error has details (RFC 7047, 5.2.5 and 3.1).
      sockets.leave({
        text: JSON.stringify(request),
        paths: remotes.map(pathOf),
        done: '"count":',
        refused: '"details"',
      });
    },
  };
}
