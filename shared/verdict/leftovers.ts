import type { DatabaseView } from '../model/database.ts';
import { getQuorum } from './quorum.ts';
import { formatList, plural } from '../text/sentences.ts';

/**
 * A server that a Raft database still counts although it no longer exists. It never votes again, so fewer others can
 * fail.
 */
export interface LeftoverServer {
  /** The server's id in the short form that the product prints. */
  readonly id: string;
  readonly address: string;
  /** The node with a new server at the same address; null if the address belongs to no node of the lab. */
  readonly node: string | null;
}

/**
 * Lists the leftover servers of a database. Only the leader's member list is trusted. So the result is empty if there
 * is no leader, or if the product does not list its voters.
 */
export function listLeftoverServers(database: DatabaseView): readonly LeftoverServer[] {
  if (database.traits.listsVoters !== true) return [];
  const { leader } = getQuorum(database);
  const { replicas } = database;
  const listedServers = replicas.find(({ node }) => node === leader)?.servers ?? [];
  const respondingReplicas = replicas.filter(({ answers }) => answers);
  // A listed server that does not respond is a leftover if its address belongs to no node, or if its node now runs
  // another listed server.
  return listedServers
    .filter(({ id }) => !respondingReplicas.some(({ serverId }) => serverId === id))
    .filter(({ node }) => {
      const runningServerId = respondingReplicas.find((replica) => replica.node === node)?.serverId;
      const isReplaced = listedServers.some(({ id }) => id === runningServerId);
      const isRemoved = node === null;
      return isRemoved || isReplaced;
    });
}

/**
 * Describes each leftover server, e.g. `OVN NB and OVN SB still count an earlier server of node-2`, and joins the
 * descriptions with semicolons. Empty if there are none.
 */
export function describeLeftoverServers(databases: readonly DatabaseView[]): string {
  const databasesByLeftover = new Map<string, string[]>();
  for (const database of databases)
    for (const leftover of listLeftoverServers(database)) {
      const name = formatLeftoverName(leftover);
      databasesByLeftover.set(name, [...new Set([...(databasesByLeftover.get(name) ?? []), database.short])]);
    }
  return [...databasesByLeftover]
    .map(
      ([name, databaseNames]) =>
        `${formatList(databaseNames)} still ${plural(databaseNames.length, 'counts', 'count')} ${name}`,
    )
    .join('; ');
}

/** Names a leftover server, e.g. `an earlier server of node-2`. */
export function formatLeftoverName({ address, node }: LeftoverServer): string {
  // Takes the host from e.g. `tcp:172.28.31.12:6643` or `ssl:[fd00::12]:6643`.
  const host = /^\w+:\[?(.+?)\]?:\d+$/.exec(address)?.[1] ?? address;
  return node === null ? `a removed server at ${host}` : `an earlier server of ${node}`;
}
