import { getReplicationStatus } from '../../../../shared/verdict/activity.ts';
import { describeBlockedCommits } from '../../../../shared/verdict/activity-text.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { Quorum } from '../../../../shared/model/quorum.ts';
import { actionRemedy, advise, quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import type { HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import { listImpairmentWarnings } from '../../../core/observers/quorum-warnings.ts';
import { adviseUnknownCause } from '../../../core/recipes/causes.ts';
import { findReplica } from '../../../core/recipes/manual-promotion.ts';
import { adviseOnPostgresFailover } from './advice.ts';
import type { PostgresWarningFacts } from './server-facts.ts';
import { buildServerWarnings } from './server-warnings.ts';
import { adviseOnStandby } from './standby-causes.ts';
import { formatPsqlCommand, adviseShellCommand } from './shell-advice.ts';
import { buildDiagnosisWarnings } from './diagnosis-warnings.ts';
import { listForeignServers } from './foreign-data.ts';
import { findServerWork } from './server-work.ts';
import { adviseAgainstFailover } from './work-warnings.ts';

/**
 * How long each problem must persist before it causes a warning. Servers report a promotion one by one, and a standby
 * needs up to 5 s to reconnect.
 */
const debounceMs = { role: 500, connection: 6000 };

/**
 * Returns all warnings about a PostgreSQL database: a split brain, a missing or hanging primary, standbys that do not
 * replicate, problems of individual servers, and the servers' own diagnoses.
 */
export function buildPostgresWarnings(facts: PostgresWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  return [
    ...buildRoleWarnings(facts, hasPersisted),
    ...buildServerWarnings(facts, hasPersisted),
    ...buildDiagnosisWarnings(facts, hasPersisted),
  ];
}

/**
 * Returns the warnings about the roles of the servers. The cases, in order, are: a split brain, a primary that hangs, a
 * working primary whose standbys may not replicate, and no primary.
 */
function buildRoleWarnings(facts: PostgresWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  const { database } = facts;
  const quorum = getQuorum(database);
  if (quorum.state === 'split') return buildSplitBrainWarnings(facts, quorum, hasPersisted);
  // The state is `unknown` if no server responds as the primary, but a silent one may be it.
  const hungPrimary = quorum.state === 'unknown' ? findHungPrimary(facts) : null;
  if (hungPrimary !== null) return [buildHungPrimaryWarning(hungPrimary, facts)];
  if (quorum.state !== 'no-leader')
    return database.replicas.flatMap((one) => buildStandbyWarnings(one, facts, hasPersisted));
  // Without a primary nothing replicates, so a standby only gets a warning if its limits keep it from taking over.
  return [
    ...buildNoPrimaryWarnings(facts, quorum, hasPersisted),
    ...listImpairmentWarnings({ ...database, replicas: database.replicas.filter(hasTooLowLimits) }),
  ];
}

/**
 * Returns the node of a primary that hangs: it has stopped responding, without even refusing sessions with an error.
 */
function findHungPrimary({ database, servers }: PostgresWarningFacts): string | null {
  const hungServer = servers.find(
    ({ isStalled, answers, sessionRefusal }) => isStalled === true && !answers && sessionRefusal === null,
  );
  if (hungServer === undefined) return null;
  return findReplica(database, hungServer.node.name)?.leads === true ? hungServer.node.name : null;
}

/**
 * Whether a standby has a limit, such as `max_connections`, that is lower than its primary's. It then replays nothing
 * and cannot take over. In a PostgreSQL lab, that is the only impairment with the cause `blocked`.
 */
function hasTooLowLimits({ impaired }: Replica): boolean {
  return impaired?.cause === 'blocked';
}

/** Warns of several primaries, and advises keeping the one on the newest timeline. */
function buildSplitBrainWarnings(
  { lab, database, servers }: PostgresWarningFacts,
  quorum: Quorum,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { leaders } = quorum;
  const { id, short: databaseName, replicas } = database;
  if (!hasPersisted('split', debounceMs.role)) return [];
  // A replica's `term` is its timeline.
  const getTimeline = (node: string) => replicas.find((one) => one.node === node)?.term ?? 0;
  const [newestPrimary = '', ...olderPrimaries] = leaders.toSorted((a, b) => getTimeline(b) - getTimeline(a));
  const rejoinRemedy = actionRemedy('rejoin', olderPrimaries[0]);
  const isAnyPrimaryCut = replicas.some(({ node, cut }) => cut === true && leaders.includes(node));
  const timelines = formatList(leaders.map((node) => `${node} on timeline ${getTimeline(node)}`));
  const splitClause = `${databaseName} is split: ${formatList(leaders)} are primaries`;
  // Names the primaries whose commits wait in vain for a synchronous standby. Null if there are none.
  const blockedCommitsNote = describeBlockedCommits(quorum);
  const message =
    blockedCommitsNote === null
      ? `${splitClause}, and ${leaders.length === 2 ? 'both' : 'all'} accept writes (${timelines}).`
      : `${splitClause} (${timelines}). ${blockedCommitsNote}.`;
  // Timelines of different databases cannot be compared.
  const foreignPrimary = listForeignServers(servers).find((node) => leaders.includes(node));
  if (foreignPrimary !== undefined)
    return [
      {
        code: 'database/split',
        message,
        database: id,
        subjects: leaders,
        followsFrom: { code: 'replica/foreign', node: foreignPrimary },
      },
    ];
  return [
    {
      code: 'database/split',
      message,
      fix: `${isAnyPrimaryCut ? 'Reconnect them. Then keep' : 'Keep'} ${newestPrimary}, which was promoted last: ${quoteRemedy(lab, rejoinRemedy)}. If ${olderPrimaries[0] ?? ''} has writes of its own, this counts them and changes nothing.`,
      remedies: isAnyPrimaryCut ? [] : [rejoinRemedy],
      database: id,
      subjects: leaders,
    },
  ];
}

function buildHungPrimaryWarning(node: string, { lab, database, servers }: PostgresWarningFacts): Warning {
  const promoteRemedy = adviseOnPostgresFailover(lab, database, servers).remedies?.find(
    (one) => one.do === 'action' && one.action === 'promote',
  );
  const restartAdvice = advise(lab, `A restart of ${node} keeps all its writes`, {
    do: 'restart',
    nodes: [node],
  });
  return {
    code: 'database/no-active',
    message: `The server on ${node} is the primary of ${database.short}, but does not respond.`,
    ...adviseUnknownCause(
      promoteRemedy === undefined
        ? restartAdvice.fix
        : `${restartAdvice.fix}. Or replace it: ${quoteRemedy(lab, promoteRemedy)}`,
    ),
    remedies: [...restartAdvice.remedies, ...(promoteRemedy === undefined ? [] : [promoteRemedy])],
    database: database.id,
    subjects: [node],
  };
}

/** Warns that no primary accepts writes: either there is none, or the only one is disconnected from the other nodes. */
function buildNoPrimaryWarnings(
  { lab, database, servers }: PostgresWarningFacts,
  quorum: Quorum,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { id, short: databaseName, replicas } = database;
  // PostgreSQL has no elections, so `voting` lists all servers that respond.
  const standbys = quorum.voting.filter((node) => !quorum.leaders.includes(node));
  if (!hasPersisted('none', debounceMs.role)) return [];
  // If there is a primary although writes fail, it is cut off.
  const [cutOffPrimary] = quorum.leaders;
  const [firstStandby] = standbys;
  const stoppedNodes = replicas.filter(({ kind }) => kind === 'stopped').map(({ node }) => node);
  const causeSentence =
    cutOffPrimary !== undefined
      ? `${cutOffPrimary} is the primary of ${databaseName}, but is cut off, so writes from other nodes fail.`
      : `${databaseName} has no primary, so writes fail.`;
  const serversNote =
    firstStandby === undefined
      ? `Its ${plural(stoppedNodes.length, 'server', 'servers')} on ${formatList(stoppedNodes)} ${plural(stoppedNodes.length, 'is', 'are')} stopped.`
      : `The ${plural(standbys.length, 'standby', 'standbys')} on ${formatList(standbys)} can only be read.`;
  const advice = adviseAgainstFailover(servers) ?? adviseOnPostgresFailover(lab, database, servers);
  // While the lab is being set up, `initdb` briefly leaves data without a server. The warning is then marked as
  // `unfinished`, which hides it until the setup has ended.
  const hasStoppedServerEverRun = servers.some(
    ({ absenceReason, stopReason }) => absenceReason === 'stopped' && stopReason?.neverRan === false,
  );
  const isBeingSetUp = firstStandby === undefined && !hasStoppedServerEverRun;
  return [
    {
      code: 'database/no-active',
      message: `${causeSentence} ${serversNote}`,
      ...advice,
      database: id,
      subjects: [...quorum.leaders, ...stoppedNodes],
      ...(isBeingSetUp ? { unfinished: true } : {}),
    },
  ];
}

/**
 * Returns the warnings about one standby. The cases, in order, are: it only has its replay paused; it has too low
 * limits, or replicates but is otherwise impaired; it does not replicate (`outOfSync`).
 */
function buildStandbyWarnings(
  replica: Replica,
  { lab, database, servers }: PostgresWarningFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const server = servers.find((one) => one.node.name === replica.node);
  const hasOwnWarning =
    (server !== undefined && findServerWork(server) !== null) || listForeignServers(servers).includes(replica.node);
  if (hasOwnWarning) return [];
  const replication = getReplicationStatus(replica, database);
  const { node, impaired } = replica;
  const isOutOfSync = replication?.state === 'outOfSync';
  const isOnlyPaused = replica.answers && replica.sync?.paused === true && impaired === undefined && !isOutOfSync;
  if (isOnlyPaused) {
    const message = `The standby on ${node} receives the writes, but its replay is paused.`;
    const advice = adviseShellCommand('Resume it', node, formatPsqlCommand('SELECT pg_wal_replay_resume()'));
    return [{ code: 'replica/paused', message, ...advice, node, database: database.id }];
  }
  if (hasTooLowLimits(replica) || !isOutOfSync) return listImpairmentWarnings({ ...database, replicas: [replica] });
  // A server that refuses new sessions keeps sending WAL to connected standbys, and has its own warning.
  const upstreamServer = servers.find((one) => one.node.name === replica.sync?.node);
  const upstreamRefusesNewSessions = upstreamServer?.sessionRefusal != null;
  if (upstreamRefusesNewSessions && replica.sync?.connected === true) return [];
  if (!hasPersisted(node, debounceMs.connection)) return [];
  const advice = adviseOnStandby(lab, replica, database, servers);
  const statusNote = replica.status === null ? '' : ` It reports \`${replica.status}\`.`;
  return [
    {
      code: 'replica/not-in-sync',
      message: `The standby on ${node} does not replicate: ${replication.reason}.${advice.quote === undefined ? statusNote : ''}`,
      ...advice,
      node,
      database: database.id,
      subjects: replica.sync?.node == null ? [] : [replica.sync.node],
    },
  ];
}
