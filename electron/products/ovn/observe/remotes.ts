import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { advise } from '../../../../shared/verdict/remedy.ts';
import { remoteKeys, formatSetRemotesCommand } from '../client/remote-settings.ts';
import type { RestrictedClient } from '../../../../shared/model/dependencies.ts';

/** The setting through which the clients on a node find the servers of a clustered database. */
export interface NodeRemotes {
  readonly node: string;
  readonly databaseId: keyof typeof remoteKeys;
  /** The nodes whose servers the setting names, or null if that cannot be determined. */
  readonly namedNodes: readonly string[] | null;
  /** The value of the setting that would name all servers. */
  readonly completeRemotes: string;
}

/** A client that knows too few servers, and the warning about it. */
export interface RemotesFinding {
  readonly client: RestrictedClient;
  readonly warning: Warning;
}

/** The programs that use a node's setting. northd has its own arguments, which are checked elsewhere. */
const clientByDatabase = {
  nb: { name: 'ovn-nbctl', needsLeader: true },
  sb: { name: 'ovn-controller', needsLeader: false },
} as const;

/** Returns a database with the clients of the findings about it, so that the headline takes them into account. */
export function addRestrictedClients(database: DatabaseView, findings: readonly RemotesFinding[]): DatabaseView {
  const restrictedClients = findings
    .filter(({ warning }) => warning.database === database.id)
    .map(({ client }) => client);
  return restrictedClients.length === 0 ? database : { ...database, restrictedClients };
}

/**
 * Returns a finding if a node's clients know so few servers that they would be cut off by a loss which the database
 * survives.
 */
export function checkClientRemotes(
  lab: string,
  database: DatabaseView,
  { node, databaseId, namedNodes, completeRemotes }: NodeRemotes,
): RemotesFinding | null {
  if (namedNodes === null) return null;
  const { members: serverNodes } = getQuorum(database);
  const knownServers = serverNodes.filter((member) => namedNodes.includes(member));
  const unknownServers = serverNodes.filter((member) => !knownServers.includes(member));
  // The Northbound's client, `ovn-nbctl`, needs the leader. Any server can become the leader, so it must know them all.
  if (databaseId === 'nb' && unknownServers.length === 0) return null;
  // The Southbound's client, ovn-controller, can use any server, so half of them suffice. If it knows none, another
  // warning reports that.
  if (databaseId !== 'nb' && (knownServers.length === 0 || knownServers.length >= unknownServers.length)) return null;
  const effect =
    databaseId === 'nb'
      ? `Its clients cannot write while ${formatList(unknownServers, 'or')} leads.`
      : `Without ${formatList(knownServers)}, its flows would no longer follow changes of the network.`;
  const warning: Warning = {
    code: 'client/few-addresses',
    message: `${remoteKeys[databaseId]} on ${node} lacks the address of ${database.short} on ${formatList(unknownServers)}. ${effect}`,
    ...advise(lab, 'Name all servers', {
      do: 'type',
      node,
      command: formatSetRemotesCommand(databaseId, completeRemotes),
    }),
    node,
    subjects: serverNodes,
    database: databaseId,
  };
  return { client: { ...clientByDatabase[databaseId], node, servers: knownServers }, warning };
}
