import type { Warning } from '../../../../shared/model/warning.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { listFailoverReadyNodes } from '../../../../shared/verdict/activity.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import { explainError } from '../../../core/recipes/causes.ts';
import { findReplica } from '../../../core/recipes/manual-promotion.ts';
import { anyStandby, clientPasswordFile } from '../commands.ts';
import type { PostgresServerFacts, PostgresWarningFacts } from './server-facts.ts';
import { noSpaceError, adviseFreeingSpace, adviseOnNoSpaceError, describeLowDisk } from './low-disk.ts';
import { countRequiredStandbys, waitsForStandbys } from './report.ts';
import { canServerStart, adviseOnStoppedServer, hasDamagedData } from './stop-causes.ts';
import { formatSetAndReload, adviseShellCommand } from './shell-advice.ts';
import { advise } from '../../../../shared/verdict/remedy.ts';
import { warnOfForeignData } from './foreign-data.ts';
import { findServerWork } from './server-work.ts';
import { warnOfServerWork } from './work-warnings.ts';

/**
 * How long each problem must persist before it causes a warning. A restart, a recovery and the first confirmation of a
 * standby each take a moment.
 */
const debounceMs = { stopped: 1000, refusal: 8000, confirmation: 1500 };

/**
 * Returns the warnings about individual PostgreSQL servers: being restored, stopped, without data or with foreign
 * data, refusing sessions, low on disk space, read-only, or with commits that no standby confirms.
 * - A server's `report` is its last status. In it, `recovery` is true on a standby, and false on a primary.
 * - `hasPersisted(key, ms)` is true once the problem with that key has lasted so long.
 * - A warning that is marked `unfinished` is hidden while the cluster is being formed.
 */
export function buildServerWarnings(facts: PostgresWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  const serversOnRunningNodes = facts.servers.filter(({ node }) => node.state === 'running');
  return serversOnRunningNodes.flatMap((server) =>
    [
      warnOfServerWork(server, facts, hasPersisted),
      warnOfForeignData(server, facts),
      warnOfStoppedServer(server, facts, hasPersisted),
      warnOfLostData(server, facts, hasPersisted),
      warnOfRefusedSessions(server, facts, hasPersisted),
      warnOfLowDisk(server),
      warnOfReadOnlyStandby(server, facts),
      warnOfWaitingCommits(server, facts, hasPersisted),
    ].flatMap((warning) =>
      warning === null ? [] : [{ ...warning, node: server.node.name, database: facts.database.id }],
    ),
  );
}

/**
 * Warns of a server that is stopped on a running node. The warning waits for `stopReason`, which is null while the
 * server's log is being searched. Its `quote` is the log line that gives the reason, if there is one.
 */
function warnOfStoppedServer(
  { node: { name }, stopReason, tool, startMode }: PostgresServerFacts,
  { lab, database }: PostgresWarningFacts,
  hasPersisted: HasPersisted,
): Warning | null {
  if (tool != null) return null;
  const replica = findReplica(database, name);
  if (replica?.kind !== 'stopped' || !hasPersisted(`${name} stopped`, debounceMs.stopped) || stopReason == null)
    return null;
  const { leaders, asking } = getQuorum(database);
  // Wait for the initial poll of all servers, because the advice depends on whether there is a primary.
  if (asking) return null;
  const otherPrimaries = database.replicas
    .filter(({ node, leads }) => node !== name && leads === true)
    .map(({ node }) => node);
  const stateText = canServerStart(stopReason) ? 'is stopped' : 'has failed';
  const noReasonNote =
    stopReason.quote === null && !stopReason.neverRan ? ' Its log names no reason, as after a kill.' : '';
  // A server that has never run, or was asked to shut down, may be stopped on purpose by a deploy or an action.
  const mayBeIntended = stopReason.neverRan || stopReason.quote?.text.includes('shutdown request') === true;
  return {
    code: startMode !== 'recovery' && hasDamagedData(stopReason) ? 'replica/damaged' : 'replica/stopped',
    message: `The server on ${name} ${stateText}.${noReasonNote}`,
    ...adviseOnStoppedServer({
      lab,
      replica,
      stop: stopReason,
      runningPrimary: leaders[0] ?? null,
      otherPrimaries,
      isRecovery: startMode === 'recovery',
    }),
    ...(mayBeIntended ? { unfinished: true } : {}),
  };
}

/**
 * Warns of a server that has lost its data. The repair copies the primary's data, so there is no warning unless there
 * is exactly one primary.
 */
function warnOfLostData(
  { node: { name }, hasLostData, tool }: PostgresServerFacts,
  { lab, database }: PostgresWarningFacts,
  hasPersisted: HasPersisted,
): Warning | null {
  if (hasLostData !== true || tool != null || getQuorum(database).leaders.length !== 1) return null;
  if (!hasPersisted(`${name} emptied`, debounceMs.stopped)) return null;
  return {
    code: 'replica/damaged',
    message: `The server on ${name} has lost its data.`,
    ...advise(lab, `Replace ${name}`, { do: 'replace-member', node: name }),
    // The warning is `unfinished` because an action empties a server on purpose before it copies the primary.
    unfinished: true,
  };
}

function warnOfRefusedSessions(
  server: PostgresServerFacts,
  { database }: PostgresWarningFacts,
  hasPersisted: HasPersisted,
): Warning | null {
  const { sessionRefusal, isLockedOut } = server;
  const { name } = server.node;
  if (sessionRefusal === null || findServerWork(server) !== null) return null;
  const streamingNodes = database.replicas
    .filter(({ answers, sync }) => answers && sync?.node === name && sync.connected === true)
    .map(({ node }) => node);
  const streamNote = streamingNodes.length === 0 ? '' : ` It still sends its WAL to ${formatList(streamingNodes)}.`;
  if (isLockedOut === true)
    return {
      code: 'status/locked-out',
      message: `The server on ${name} runs, but does not let Quorate in, so its state is not known.${streamNote}`,
      quote: { node: name, text: sessionRefusal },
      fix: `Quorate logs in as postgres on the unix socket. That takes a rule in pg_hba.conf with the method peer, or the password in ${clientPasswordFile}, and on a standby hot_standby = on.`,
    };
  if (!hasPersisted(`${name} refuses`, debounceMs.refusal)) return null;
  const shutdownExplanation = {
    pattern: /the database system is shutting down/,
    advice: () =>
      adviseShellCommand(
        'It waits for its last sessions. This ends them, and starts it again',
        name,
        'systemctl restart postgresql',
      ),
  };
  return {
    code: 'replica/stopped',
    message: `The server on ${name} runs, but accepts no session of the superuser.`,
    ...explainError({ node: name, text: sessionRefusal }, [
      shutdownExplanation,
      { pattern: noSpaceError, advice: () => ({ fix: adviseOnNoSpaceError(name, sessionRefusal) }) },
    ]),
  };
}

/**
 * Warns of a primary that is low on disk space, either for its data or for its WAL. A standby is reported as impaired
 * instead.
 */
function warnOfLowDisk({ node: { name }, answers, report, lowDisk }: PostgresServerFacts): Warning | null {
  const isPrimary = report?.recovery === false;
  if (!answers || !isPrimary || lowDisk == null) return null;
  const effect =
    lowDisk.content === 'data' ? 'cannot grow its tables' : 'crashes when it needs another file for its log';
  return {
    code: 'replica/low-on-disk',
    message: `The primary on ${name} ${effect}: ${describeLowDisk(lowDisk)}.`,
    fix: adviseFreeingSpace(name, lowDisk),
  };
}

/**
 * Warns of a standby with `default_transaction_read_only`, which would make it refuse writes even after a promotion. If
 * the primary has that setting too, clients cannot write now, and the warning about that takes precedence.
 */
function warnOfReadOnlyStandby(
  { node: { name }, answers, report }: PostgresServerFacts,
  { servers }: PostgresWarningFacts,
): Warning | null {
  const isReadOnlyStandby = report?.recovery === true && report.readOnly;
  if (!answers || !isReadOnlyStandby) return null;
  const hasReadOnlyPrimary = servers.some(
    (server) => server.answers && server.report?.recovery === false && server.report.readOnly,
  );
  if (hasReadOnlyPrimary) return null;
  const setting = 'default_transaction_read_only';
  return {
    code: 'replica/blocked',
    message: `The standby on ${name} would refuse writes as the primary: it has ${setting} = on.`,
    ...adviseShellCommand('Turn it off', name, formatSetAndReload(setting, 'off')),
    unfinished: true,
  };
}

/**
 * Warns of commits that wait although every standby replicates, because `synchronous_standby_names`
 * (`report.synchronous`) names other standbys or too many. The advice is to clear that setting if the lab has no
 * standby, and otherwise to let it name any standby.
 */
function warnOfWaitingCommits(
  { node: { name }, answers, report }: PostgresServerFacts,
  { database }: PostgresWarningFacts,
  hasPersisted: HasPersisted,
): Warning | null {
  const isWaitingPrimary = answers && report?.recovery === false && waitsForStandbys(report);
  if (!isWaitingPrimary) return null;
  const streamingStandbys = report.standbys.filter(({ state }) => state === 'streaming');
  const synchronousStandbys = streamingStandbys.filter(({ sync }) => sync !== 'async');
  // All replicas except the primary. A node of the kind `none` has no replica.
  const standbyCount = database.replicas.filter(({ kind }) => kind !== 'none').length - 1;
  // A standby that does not replicate would explain the waiting commits by itself. So all standbys must be able to take
  // over, and the primary must confirm that it streams to one, unless there is none.
  const doAllStandbysReplicate =
    (streamingStandbys.length > 0 || standbyCount === 0) && listFailoverReadyNodes(database).length === standbyCount;
  const hasEnoughSynchronousStandbys = synchronousStandbys.length >= countRequiredStandbys(report.synchronous);
  if (!doAllStandbysReplicate || hasEnoughSynchronousStandbys || !hasPersisted('unconfirmed', debounceMs.confirmation))
    return null;
  if (streamingStandbys.length === 0)
    return {
      code: 'database/commits-wait',
      message: `Commits on ${name} wait for a standby, but the lab has none: synchronous_standby_names is '${report.synchronous}'.`,
      ...adviseShellCommand('Let them go on without one', name, formatSetAndReload('synchronous_standby_names', "''")),
      unfinished: true,
    };
  return {
    code: 'database/commits-wait',
    message: `Commits wait although every standby replicates: synchronous_standby_names is '${report.synchronous}', and the standbys of ${name} are called ${streamingStandbys.map((standby) => standby.name).join(', ')}.`,
    ...adviseShellCommand(
      'Let any standby confirm them',
      name,
      formatSetAndReload('synchronous_standby_names', `'${anyStandby}'`),
    ),
    unfinished: true,
  };
}
