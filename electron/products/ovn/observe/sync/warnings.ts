import { getReplicationStatus, mayBeActive } from '../../../../../shared/verdict/activity.ts';
import type { DatabaseView, Replica } from '../../../../../shared/model/database.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import { advise, actionRemedy, quoteRemedy, type Advice } from '../../../../../shared/verdict/remedy.ts';
import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import type { HasPersisted } from '../../../../core/observers/problem-debouncer.ts';
import { isHeldReadOnly } from './held.ts';
import { adviseUnknownCause } from '../../../../core/recipes/causes.ts';
import { describeSplitDifferences } from './split-differences.ts';
import type { RowDifference } from './row-lag.ts';

/**
 * How long each problem must persist before it is reported. After a promotion the servers report their roles one by
 * one, and a backup needs a moment to connect.
 */
const debounceMs = { role: 500, connection: 2000, stopped: 2000, unresponsive: 3000 };
/** How long the first comparison of the rows in a split brain may take. */
const firstComparisonTimeoutMs = 5000;

/** An active-backup database, as the warnings need it. */
export interface ActiveBackupDatabase {
  getView(): DatabaseView;
  /** Returns how the replica on one node differs from that on another, or null while the rows of either are unknown. */
  getRowDifference(source: string, replica: string): RowDifference | null;
}

export interface SyncWarningFacts {
  /** The name of the lab, for suggested commands. */
  readonly lab: string;
  readonly subjects: readonly ActiveBackupDatabase[];
}

/**
 * Returns the warnings about active-backup databases: several active servers, none, and backups that replicate nothing
 * even if they report that they do.
 */
export function listActiveBackupWarnings(
  { lab, subjects }: SyncWarningFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  return subjects.flatMap((subject) => {
    const database = subject.getView();
    const { state } = getQuorum(database);
    if (state === 'split') return splitWarnings(lab, subject, hasPersisted);
    if (state === 'no-leader') return noActiveWarnings(lab, database, hasPersisted);
    const isOutageWithUnknownState = state === 'unknown' && database.outage !== undefined;
    const hungActive = isOutageWithUnknownState ? database.replicas.find(mayBeActive) : undefined;
    if (hungActive !== undefined) return hungActiveWarnings(lab, database, hungActive.node);
    return database.replicas.flatMap((replica) => [
      ...outOfSyncWarnings({ lab, database }, replica, hasPersisted),
      ...(state === 'quorum' ? backupDownWarnings({ lab, database }, replica, hasPersisted) : []),
    ]);
  });
}

/**
 * Returns the warning about several active servers. Without a failover manager, it offers one repair per possible
 * survivor.
 */
function splitWarnings(lab: string, subject: ActiveBackupDatabase, hasPersisted: HasPersisted): readonly Warning[] {
  const database = subject.getView();
  const { id, short: shortName, promotedBy: failoverManager } = database;
  const { leaders } = getQuorum(database);
  const differences = describeSplitDifferences(subject, leaders);
  // The result is unused. The call starts a debounce, which makes `quorate inspect` wait for the comparison until the
  // timeout.
  if (differences === null) hasPersisted(`${id} contents`, firstComparisonTimeoutMs);
  if (!hasPersisted(`${id} split`, debounceMs.role)) return [];
  const bothOrAll = leaders.length === 2 ? 'both' : 'all';
  const choices = leaders.map((node) => actionRemedy('mend', node));
  const commands = choices.map((remedy) => quoteRemedy(lab, remedy));
  return [
    {
      code: 'database/split',
      message: `${shortName} is split: ${formatList(leaders)} are active, and ${bothOrAll} accept writes. ${differences ?? 'Their rows have not been compared yet.'}`,
      ...(failoverManager === undefined
        ? {
            fix: `Choose the node that keeps its rows: ${formatList(commands, 'or')}. Rows that only the others have are saved in a file there.`,
            remedies: choices,
          }
        : { fix: 'Make one of them a backup of the other. Rows that exist only on the new backup are lost.' }),
      database: id,
    },
  ];
}

/**
 * Returns the warning that clients reach no active server: it is cut off, all servers are backups, or all are stopped.
 */
function noActiveWarnings(lab: string, database: DatabaseView, hasPersisted: HasPersisted): readonly Warning[] {
  // These databases have no votes, so `voting` lists the responding servers.
  const { leaders, voting: respondingNodes } = getQuorum(database);
  const { id, short: shortName, replicas } = database;
  if (!hasPersisted(`${id} none`, debounceMs.role)) return [];
  // Clients reach no active server, so any that exists is cut off.
  const [cutActiveNode] = leaders;
  const pausedNode = replicas.find(({ kind }) => kind === 'frozen')?.node;
  const stoppedNodes = replicas.filter(({ kind }) => kind === 'stopped').map(({ node }) => node);
  let message: string;
  if (cutActiveNode !== undefined)
    message = `${cutActiveNode} has the active copy of ${shortName}, but is cut off. The other copies are read-only, so writes fail.`;
  else if (respondingNodes.length > 0)
    message = `${shortName} has no active copy, so writes fail. The ${plural(respondingNodes.length, 'copy', 'copies')} on ${formatList(respondingNodes)} can only be read.`;
  else
    message = `${shortName} has no active copy, so writes fail. Its servers on ${formatList(stoppedNodes)} are stopped.`;
  let alternativeFix = '';
  if (cutActiveNode !== undefined) alternativeFix = ` · Reconnect ${cutActiveNode}`;
  else if (pausedNode !== undefined) alternativeFix = ` · Resume ${pausedNode}`;
  const advice = suggestActivation(lab, database, respondingNodes);
  return [{ code: 'database/no-active', message, ...advice, fix: `${advice.fix}${alternativeFix}`, database: id }];
}

/**
 * Returns the warning about an active server that hangs. The backups are then out of sync too, but that is not reported
 * separately.
 */
function hungActiveWarnings(lab: string, database: DatabaseView, node: string): readonly Warning[] {
  const { id, short: shortName, promotedBy: failoverManager } = database;
  const { voting: backups } = getQuorum(database);
  const [backup] = backups;
  const message = `The active server of ${shortName} on ${node} does not respond, so writes fail.`;
  // A failover must kill the hung server first. Otherwise it may resume later, and two servers would be active.
  const restart = advise(lab, 'A restart keeps its rows', { do: 'restart', nodes: [node] });
  const failoverFix =
    backup === undefined
      ? ''
      : `. Or ${quoteRemedy(lab, { do: 'kill', nodes: [node] })}, then promote ${formatList(backups, 'or')}: ${quoteRemedy(lab, actionRemedy('promote', backup))}`;
  const advice =
    failoverManager === undefined
      ? { ...restart, fix: `${restart.fix}${failoverFix}` }
      : { fix: `${failoverManager} should restart it. Check its status.` };
  return [{ code: 'database/active-silent', message, ...advice, node, database: id }];
}

/**
 * Suggests how to get an active server again: start the one that was active, which has all rows, or promote the backup
 * that was least behind.
 */
function suggestActivation(
  lab: string,
  { promotedBy: failoverManager, replicas }: DatabaseView,
  respondingNodes: readonly string[],
): Advice & { fix: string } {
  if (failoverManager !== undefined) return { fix: `${failoverManager} should promote a copy. Check its status.` };
  const backups = replicas
    .filter(({ node, leads, cut }) => respondingNodes.includes(node) && leads === false && cut !== true)
    .toSorted((a, b) => (a.sync?.behind ?? 0) - (b.sync?.behind ?? 0));
  const stoppedReplicas = replicas.filter(({ kind }) => kind === 'stopped');
  // A stopped server from which a backup replicates was the active one.
  const stoppedSource = stoppedReplicas.find(({ node }) => backups.some(({ sync }) => sync?.node === node));
  const [backup] = backups;
  if (backup === undefined) {
    const server = stoppedReplicas.find(({ leads }) => leads === true) ?? stoppedReplicas[0];
    if (server === undefined) return { fix: 'Bring back the active server.' };
    return advise(lab, `Start the servers on ${server.node}`, actionRemedy('start-servers', server.node));
  }
  const backupNodes = backups.map(({ node }) => node);
  const promote = advise(lab, `Promote ${formatList(backupNodes, 'or')}`, actionRemedy('promote', backup.node));
  if (stoppedSource === undefined) return promote;
  const start = advise(
    lab,
    `Start the servers on ${stoppedSource.node} again`,
    actionRemedy('start-servers', stoppedSource.node),
  );
  return { fix: `${start.fix} · ${promote.fix}`, remedies: [...start.remedies, ...promote.remedies] };
}

/**
 * Returns the warning about a backup that is stopped or unresponsive. There is none under a failover manager, which
 * stops servers on purpose and reports those that fail.
 */
function backupDownWarnings(
  { lab, database }: { readonly lab: string; readonly database: DatabaseView },
  { node, kind, answers, asking }: Replica,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { id, short: shortName, promotedBy: failoverManager } = database;
  const isStopped = kind === 'stopped';
  const isDown = !answers && asking !== true && (isStopped || kind === 'unknown');
  if (failoverManager !== undefined || !isDown) return [];
  if (!hasPersisted(`${id} ${node} ${kind}`, isStopped ? debounceMs.stopped : debounceMs.unresponsive)) return [];
  const restart = advise(lab, 'If it hangs', { do: 'restart', nodes: [node] });
  const advice = isStopped
    ? advise(lab, 'Start it in its last role', actionRemedy('start-servers', node))
    : { ...restart, ...adviseUnknownCause(restart.fix) };
  const message = `The server of ${shortName} on ${node} ${isStopped ? 'is stopped' : 'does not respond'}, so it cannot take over.`;
  return [{ code: 'replica/stopped', message, ...advice, node, database: id, unfinished: true }];
}

/**
 * Returns the warning about a backup that replicates nothing. If its source is not the active server, the advice is to
 * point it at the active one. If an action has made it read-only, it may have unique rows, so the advice is to `rejoin`
 * instead.
 */
function outOfSyncWarnings(
  { lab, database }: { readonly lab: string; readonly database: DatabaseView },
  replica: Replica,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const replication = getReplicationStatus(replica, database);
  const { id, short: shortName, promotedBy: failoverManager } = database;
  const { node, sync } = replica;
  if (replication?.state !== 'outOfSync' || !hasPersisted(`${id} ${node}`, debounceMs.connection)) return [];
  const source = database.replicas.find((one) => one.node === sync?.node);
  const isSourceABackup = source?.answers === true && source.leads === false;
  const code = isSourceABackup ? 'replica/backup-of-backup' : 'replica/not-in-sync';
  const status = replica.status === null ? '' : ` Its own status is \`${replica.status}\`.`;
  const message = `The copy of ${shortName} on ${node} is not in sync: ${replication.reason}.${status}`;
  const { leader } = getQuorum(database);
  // A failover manager such as Pacemaker sets the source of its backups itself, and would undo a manual change.
  const canRepointByHand = failoverManager === undefined && leader !== null && leader !== sync?.node;
  const advice = canRepointByHand
    ? advise(
        lab,
        `Let ${node} replicate from ${leader}`,
        isHeldReadOnly(replica)
          ? actionRemedy('rejoin', node)
          : {
              do: 'action',
              action: 'repoint',
              node,
              settings: { source: leader },
            },
      )
    : adviseUnknownCause();
  return [{ code, message, ...advice, node, database: id }];
}
