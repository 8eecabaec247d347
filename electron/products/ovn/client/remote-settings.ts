import type { DatabaseView } from '../../../../shared/model/database.ts';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { parseEndpoint, splitRemotes } from '../observe/routes/endpoints.ts';

/** The keys in `external_ids` of Open vSwitch that hold the server addresses of each database. */
export const remoteKeys = { nb: 'ovn-nb', sb: 'ovn-remote' } as const;

/** Formats the shell command that sets keys in `external_ids` of a node's Open vSwitch. */
export const formatSetExternalIdsCommand = (settings: readonly (readonly [key: string, value: string])[]): string =>
  formatShellLine([
    'ovs-vsctl',
    'set',
    'open_vswitch',
    '.',
    ...settings.map(([key, value]) => `external_ids:${key}=${value}`),
  ]);

/** Formats the shell command that sets one of {@link remoteKeys} on a node. */
export const formatSetRemotesCommand = (id: keyof typeof remoteKeys, remotes: string): string =>
  formatSetExternalIdsCommand([[remoteKeys[id], `"${remotes}"`]]);

/**
 * Formats the client addresses of all servers of a database as a list like that in `ovn-remote`. Returns null while one
 * of them is unknown.
 */
export function formatAllRemotes(database: DatabaseView): string | null {
  const remotes = getQuorum(database).members.map(
    (member) => database.replicas.find(({ node }) => node === member)?.clientAddress,
  );
  return remotes.length === 0 || remotes.includes(undefined) ? null : [...new Set(remotes)].join(',');
}

/**
 * Finds the entry in a list of remotes that has the same host as `serverAddress`, but another protocol or port. Finds
 * nothing if the list also contains `serverAddress` itself.
 */
export function findMismatchedRemote(list: string | undefined, serverAddress: string): string | undefined {
  const remotes = splitRemotes(list);
  const host = serverAddress.split(':')[1];
  return remotes.includes(serverAddress) ? undefined : remotes.find((remote) => parseEndpoint(remote)?.host === host);
}
