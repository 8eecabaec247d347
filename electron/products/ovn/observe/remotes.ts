import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { advise } from '../../../../shared/verdict/remedy.ts';
import { remoteKeys, formatSetRemotesCommand } from '../client/remote-settings.ts';
import type { RestrictedClient } from '../../../../shared/model/dependencies.ts';
import { listCuts, listPossibleLeaders, type RemotePath } from './routes/resolve-remotes.ts';

/** The setting through which the clients on a node find the servers of a clustered database. */
export interface NodeRemotes {
  readonly node: string;
  readonly databaseId: keyof typeof remoteKeys;
  /** Where the setting leads. */
  readonly paths: readonly RemotePath[];
  readonly runningNodes: readonly string[];
  /** The value of the setting that would name all servers. */
  readonly completeRemotes: string;
}

/** A client that knows too few servers, and the warning about it. */
export interface RemotesFinding {
  /** One entry for each set of nodes without which it is cut off. */
  readonly clients: readonly RestrictedClient[];
  readonly warning: Warning;
}

/** The programs that use a node's setting. northd has its own arguments, which are checked elsewhere. */
const clientByDatabase = { nb: 'ovn-nbctl', sb: 'ovn-controller' } as const;

/** Returns a database with the clients of the findings about it, so that the headline takes them into account. */
export function addRestrictedClients(database: DatabaseView, findings: readonly RemotesFinding[]): DatabaseView {
  const restrictedClients = findings
    .filter(({ warning }) => warning.database === database.id)
    .flatMap(({ clients }) => clients);
  return restrictedClients.length === 0 ? database : { ...database, restrictedClients };
}

/**
 * Returns a finding if a node's clients depend on so few servers, relays or proxies that they would be cut off by a
 * loss which the database survives.
 */
export function checkClientRemotes(lab: string, database: DatabaseView, remotes: NodeRemotes): RemotesFinding | null {
  const { node, databaseId, paths, completeRemotes } = remotes;
  const { members: serverNodes } = getQuorum(database);
  const key = remoteKeys[databaseId];
  const buildFinding = (message: string, clients: readonly RestrictedClient[]): RemotesFinding => {
    const command = formatSetRemotesCommand(databaseId, completeRemotes);
    const advice = advise(lab, 'Name all servers', { do: 'type', node, command });
    const subjects = clients.flatMap(({ servers, relays = [] }) => [...servers, ...relays]);
    return {
      clients,
      warning: { code: 'client/few-addresses', message, ...advice, node, subjects, database: databaseId },
    };
  };
  const describeMissing = (knownServers: readonly string[]) =>
    `${key} on ${node} lacks the address of ${database.short} on ${formatList(serverNodes.filter((one) => !knownServers.includes(one)))}.`;
  const name = clientByDatabase[databaseId];
  // The Northbound's client needs the leader. Any server can become the leader, so it must know them all.
  const possibleLeaders = databaseId === 'nb' ? listPossibleLeaders(paths) : null;
  if (possibleLeaders !== null) {
    const servers = serverNodes.filter((member) => possibleLeaders.includes(member));
    const unknownServers = serverNodes.filter((member) => !servers.includes(member));
    if (unknownServers.length === 0) return null;
    const effect = `Its clients cannot write while ${formatList(unknownServers, 'or')} leads.`;
    return buildFinding(`${describeMissing(servers)} ${effect}`, [{ name, node, servers, needsLeader: true }]);
  }
  // If no path is left, another warning reports that.
  const cuts = listCuts(listUsablePaths(remotes, serverNodes), Math.floor((serverNodes.length - 1) / 2));
  if (cuts[0] === undefined) return null;
  const relayNodes = new Set(paths.flatMap(({ via }) => via));
  const clients = cuts.map((cut) => ({
    name,
    node,
    servers: cut.filter((one) => !relayNodes.has(one)),
    relays: cut.filter((one) => relayNodes.has(one) && remotes.runningNodes.includes(one)),
    needsLeader: false,
  }));
  const cause =
    relayNodes.size === 0
      ? describeMissing(cuts[0])
      : `${key} on ${node} leads to ${database.short} through a relay or proxy on ${formatList([...relayNodes], 'or')}.`;
  const effect =
    databaseId === 'nb' ? 'its clients could not write' : 'its flows would no longer follow changes of the network';
  const losses = cuts.map((cut) => formatList(cut)).join(', or without ');
  return buildFinding(`${cause} Without ${losses}, ${effect}.`, clients);
}

/**
 * Lists the nodes of each path that counts. A member that is down still does, because its loss already lowers the
 * margin of the database. A relay on the client's own node is only lost together with the client.
 */
const listUsablePaths = ({ node, paths, runningNodes }: NodeRemotes, members: readonly string[]) =>
  paths
    .filter(({ server }) => server === null || members.includes(server))
    .map(({ via, server }) => [...via.filter((one) => one !== node), ...(server === null ? [] : [server])])
    .filter((path) => path.every((one) => members.includes(one) || runningNodes.includes(one)));

/** Returns the notice about a connected client whose remotes lead to no node that is known. */
export const buildUnresolvedNotice = (node: string, database: DatabaseView, remotes: readonly string[]): Warning => ({
  code: 'client/untested',
  message: `Quorate cannot tell on which nodes ovn-controller on ${node} depends, because it does not know where ${remotes.join(',')} leads. The headline assumes that it reaches every server of ${database.short}.`,
  node,
  subjects: remotes,
  database: database.id,
  informational: true,
});
