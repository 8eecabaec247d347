import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { Replica } from '../../../../../shared/model/replica.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { formatLeftoverName, listLeftoverServers } from '../../../../../shared/verdict/leftovers.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import type { Quorum } from '../../../../../shared/model/quorum.ts';
import { advise, type Advice } from '../../../../../shared/verdict/remedy.ts';
import type { HasPersisted } from '../../../../core/observers/problem-debouncer.ts';
import {
  disagreementWarnings,
  listForeignClusterWarnings,
  listImpairmentWarnings,
  describeMissingVoterRepairs,
} from '../../../../core/observers/quorum-warnings.ts';
import { adviseUnknownCause } from '../../../../core/recipes/causes.ts';
import { parseRaftHost } from '../../../../engines/nodes/addresses.ts';
import { formatAppctlCommand } from '../ovsdb/appctl.ts';
import type { ObservedOvnDatabase } from '../ovsdb/database-server.ts';

/** How long each problem must persist before it is reported. */
const debounceMs = {
  // After a restart, the other servers need a moment to reconnect.
  brokenConnection: 5000,
  // During a normal removal, the node disappears a moment before its vote, so wait before warning.
  leftoverVote: 2000,
  // A server that the leader of MicroOVN's own database does not list may still rejoin.
  kickedFromMicroOvn: 30_000,
  // The leader's list is read only a moment after a new server has joined.
  kickedFromOvn: 3000,
};

export interface OvsdbWarningFacts {
  /** The name of the lab, for suggested commands. */
  readonly lab: string;
  readonly database: DatabaseView;
  /** The paths of the database's server in a node. */
  readonly serverPaths: ObservedOvnDatabase;
  /** Whether a node has a vote in any database. */
  readonly isMember?: (node: string) => boolean;
}

/**
 * Returns the warnings about an OVSDB database that follow from the state of its replicas: a lost quorum, leftover
 * votes, kicked servers, broken connections and others.
 */
export function listOvsdbWarnings(facts: OvsdbWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  const { database } = facts;
  const quorum = getQuorum(database);
  const leftoverVoteWarnings = warnOfLeftoverVotes(facts, quorum, hasPersisted);
  return [
    ...warnOfLostQuorum(database, quorum),
    // A leftover vote suppresses the warning about an even number of voters, since the number may be odd without it.
    ...(leftoverVoteWarnings.length > 0 ? leftoverVoteWarnings : warnOfEvenVoterCount(database, quorum)),
    ...listForeignClusterWarnings(facts.lab, database),
    ...listImpairmentWarnings(database),
    ...disagreementWarnings(database, hasPersisted),
    ...warnOfKickedServers(facts, quorum, hasPersisted),
    ...warnOfBrokenConnections(facts, quorum, hasPersisted),
  ];
}

/**
 * Returns a warning for each leftover: a server that no longer exists, but whose vote the cluster still counts. Its
 * node was either removed, or now runs a new server.
 */
function warnOfLeftoverVotes(
  { database, serverPaths }: OvsdbWarningFacts,
  { leader }: Quorum,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { id, short: databaseName } = database;
  return listLeftoverServers(database)
    .filter((leftover) => {
      // If the node is gone, its removal may still be under way and take the vote away too, so wait before warning. If
      // the node runs a new server, warn at once.
      const wasNodeRemoved = leftover.node === null;
      return !wasNodeRemoved || hasPersisted(`${id} leftover ${leftover.id}`, debounceMs.leftoverVote);
    })
    .map((leftover) => ({
      code: 'replica/leftover',
      message: `${databaseName} still counts the vote of ${formatLeftoverName(leftover)} (${leftover.id}), so it can lose fewer nodes.`,
      ...adviseKick(formatAppctlCommand(serverPaths, 'cluster/kick', leftover.id), leader),
      subjects: [leftover.id, leftover.address, leftover.node ?? parseRaftHost(leftover.address)],
      database: id,
    }));
}

/**
 * Returns the warnings about servers that were removed (kicked) from the cluster but still run. There are two cases.
 * - The server still uses its old database and counts itself as a voter, but the leader does not list it.
 * - The server has closed this database, but its node still votes in other databases.
 */
function warnOfKickedServers(
  { lab, database, isMember }: OvsdbWarningFacts,
  quorum: Quorum,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { id, short: databaseName, replicas } = database;
  const serversListedByLeader = replicas.find(({ node }) => node === quorum.leader)?.servers ?? [];
  if (serversListedByLeader.length === 0) return [];
  const buildWarning = (node: string, detail: string): Warning => ({
    code: 'replica/kicked',
    message: `${node} was removed from ${databaseName}, but ${detail}.`,
    ...advise(lab, `Replace ${node}`, { do: 'replace-member', node }),
    node,
    database: id,
  });
  // Besides the Northbound and the Southbound, MicroOVN has a database of its own, with the id `cluster`.
  const isMicroOvnDatabase = id === 'cluster';
  const kickedDebounceMs = isMicroOvnDatabase ? debounceMs.kickedFromMicroOvn : debounceMs.kickedFromOvn;
  const isUnknownToLeader = ({ serverId }: Replica) =>
    serverId !== null && !serversListedByLeader.some((server) => server.id === serverId);
  const stillVoting = replicas
    .filter((replica) => isVoterWithoutMajority(replica) && isUnknownToLeader(replica))
    .filter(({ node }) => hasPersisted(`${id} kicked ${node}`, kickedDebounceMs))
    .map(({ node }) => buildWarning(node, 'its server still runs with the old database and keeps asking for votes'));

  const partlyRemoved = replicas
    .filter((replica) => hasClosedDatabase(replica) && isMember?.(replica.node))
    // This state is normal during a removal, which takes a node out of one database after the other. `unfinished` hides
    // the warning during any run, including a removal, and in a lab that the user forms by hand.
    .map(({ node }) => ({ ...buildWarning(node, 'not from the other databases'), unfinished: true as const }));
  return [...stillVoting, ...partlyRemoved];
}

/** Whether a server counts itself as an established voter, but reports that it is not `connected` to a majority. */
function isVoterWithoutMajority({ answers, votes, kind, connected }: Replica): boolean {
  return answers && votes === true && kind !== 'joining' && connected === false;
}

/** Whether a server responds and still reports a status for the database, but has no replica of it (kind `none`). */
function hasClosedDatabase({ kind, answers, status }: Replica): boolean {
  return kind === 'none' && answers && status !== null;
}

/** Returns a warning for each voter that persistently cannot connect to another voter. */
function warnOfBrokenConnections(
  { database }: OvsdbWarningFacts,
  quorum: Quorum,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { id, short: databaseName, replicas } = database;
  const voting = new Set(quorum.voting);
  return replicas
    .filter((replica) => replica.answers && voting.has(replica.node))
    .flatMap((replica) =>
      listUnreachablePeers(replica)
        .filter((peer) => voting.has(peer))
        .filter((peer) => hasPersisted(`${id} ${replica.node} ${peer}`, debounceMs.brokenConnection))
        .map((peer) => ({
          code: 'replica/half-connected',
          message: `${replica.node} cannot connect to ${peer} for ${databaseName}, although both respond.`,
          ...adviseUnknownCause(),
          node: replica.node,
          peers: [peer],
          database: id,
        })),
    );
}

function adviseKick(command: string, leader: string | null): Advice {
  if (leader === null) return { fix: `Remove it, on the next leader: \`${command}\`` };
  return { fix: `Remove it, on ${leader}: \`${command}\``, remedies: [{ do: 'type', node: leader, command }] };
}

/** Returns the warning about a lost quorum. It is marked as unfinished if all missing voters are only just joining. */
function warnOfLostQuorum(database: DatabaseView, quorum: Quorum): readonly Warning[] {
  const { state, answering: respondingCount, voters, needed } = quorum;
  if (state !== 'lost') return [];
  const { id, short: databaseName } = database;
  const verb = respondingCount === 1 ? 'responds' : 'respond';
  const fix = describeMissingVoterRepairs(database, quorum);

  return [
    {
      code: 'database/no-quorum',
      message: `${databaseName} has no quorum. ${respondingCount} of ${voters} ${verb}, ${needed} are needed. Writes fail; existing network flows keep working.`,
      ...(fix === '' ? {} : { fix }),
      ...(isClusterGrowing(database, quorum) ? { unfinished: true } : {}),
      database: id,
    },
  ];
}

/**
 * Whether the cluster has a leader, and all members that do not vote are new. Such a cluster can briefly seem to lack a
 * quorum: the leader counts a new server a moment before that server has joined, or has responded to Quorate.
 */
function isClusterGrowing({ replicas }: DatabaseView, { leader, members, voting }: Quorum): boolean {
  const isNew = ({ kind, observedAt }: Replica) => {
    const hasNeverResponded = kind === 'unknown' && observedAt === null;
    return kind === 'joining' || kind === 'none' || hasNeverResponded;
  };
  const newNodes = replicas.filter(isNew).map(({ node }) => node);
  return leader !== null && members.every((node) => voting.includes(node) || newNodes.includes(node));
}

function warnOfEvenVoterCount(
  { id, short: databaseName }: DatabaseView,
  { state, voters }: Quorum,
): readonly Warning[] {
  if (state === 'unknown' || voters === 0 || voters % 2 === 1) return [];
  return [
    {
      code: 'database/even-voters',
      message: `${databaseName} has ${voters} voters and can lose ${voters / 2 - 1}, the same as with ${voters - 1}. An even number adds no fault tolerance.`,
      fix: 'Add a node, or remove one.',
      database: id,
    },
  ];
}

/** Lists the nodes to which a replica has a broken connection. */
function listUnreachablePeers({ connections, servers }: Replica): readonly string[] {
  // A broken connection is printed as `(->03a5)`, where `03a5` is the id of the other server.
  const brokenServerIds = connections
    .filter((token) => token.startsWith('('))
    .map((token) => token.replace(/[()]/g, '').slice(2));
  return servers.flatMap(({ id, node }) => (brokenServerIds.includes(id) && node !== null ? [node] : []));
}
