import { getReplicationStatus, mayBeActive } from '../../../../../shared/verdict/activity.ts';
import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { Replica } from '../../../../../shared/model/replica.ts';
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

/** The observer of an active-backup database, as the warnings need it. */
export interface ActiveBackupDatabase {
  getView(): DatabaseView;
  /** Returns how the replica on one node differs from that on another, or null while the rows of either are unknown. */
  getRowDifference(source: string, replica: string): RowDifference | null;
}

export interface SyncWarningFacts {
  /** The name of the lab, for suggested commands. */
  readonly lab: string;
  readonly observers: readonly ActiveBackupDatabase[];
}

/**
 * Returns the warnings about active-backup databases. These have no votes, so the state from `getQuorum` describes
 * their active servers:
 * - `split`: several are active.
 * - `no-leader`: clients reach none.
 * - `unknown`: it is not known whether one is active, e.g. because it hangs.
 * - `quorum`: exactly one is active.
 *
 * A split, a missing active server or a hung one is reported alone. Otherwise each backup is checked.
 */
export function listActiveBackupWarnings(
  { lab, observers }: SyncWarningFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  return observers.flatMap((observer) => {
    const database = observer.getView();
    const { state } = getQuorum(database);
    if (state === 'split') return splitWarnings(lab, observer, hasPersisted);
    if (state === 'no-leader') return noActiveWarnings(lab, database, hasPersisted);
    // A server that was active at its last response counts as hung once clients are known to be unable to write.
    const doWritesFail = database.outage !== undefined;
    const hungActive = state === 'unknown' && doWritesFail ? database.replicas.find(mayBeActive) : undefined;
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
function splitWarnings(lab: string, observer: ActiveBackupDatabase, hasPersisted: HasPersisted): readonly Warning[] {
  const database = observer.getView();
  const { id, short: shortName, promotedBy: failoverManager } = database;
  const { leaders } = getQuorum(database);
  const differences = describeSplitDifferences(observer, leaders);
  // The rows have not been compared yet. Registering that as a pending problem makes `quorate inspect` wait for the
  // comparison, up to the timeout. The result does not matter.
  if (differences === null) hasPersisted(`${id} contents`, firstComparisonTimeoutMs);
  if (!hasPersisted(`${id} split`, debounceMs.role)) return [];
  const bothOrAll = leaders.length === 2 ? 'both' : 'all';
  const choices = leaders.map((node) => actionRemedy('mend', node));
  const commands = choices.map((remedy) => quoteRemedy(lab, remedy));
  return [
    {
      code: 'database/split',
      subjects: leaders,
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
  const { id } = database;
  if (!hasPersisted(`${id} none`, debounceMs.role)) return [];
  // Clients reach no active server, so any that exists is cut off.
  const [cutActiveNode] = leaders;
  const message = describeMissingActive(database, cutActiveNode, respondingNodes);
  const alternativeFix = formatAlternativeFix(database, cutActiveNode);
  const advice = suggestActivation(lab, database, respondingNodes);
  return [{ code: 'database/no-active', message, ...advice, fix: `${advice.fix}${alternativeFix}`, database: id }];
}

function describeMissingActive(
  { short: shortName, replicas }: DatabaseView,
  cutActiveNode: string | undefined,
  respondingNodes: readonly string[],
): string {
  if (cutActiveNode !== undefined)
    return `${cutActiveNode} has the active copy of ${shortName}, but is cut off. The other copies are read-only, so writes fail.`;
  if (respondingNodes.length > 0)
    return `${shortName} has no active copy, so writes fail. The ${plural(respondingNodes.length, 'copy', 'copies')} on ${formatList(respondingNodes)} can only be read.`;
  const stoppedNodes = replicas.filter(({ kind }) => kind === 'stopped').map(({ node }) => node);
  return `${shortName} has no active copy, so writes fail. Its servers on ${formatList(stoppedNodes)} are stopped.`;
}

/** Returns the suffix of a fix that offers to bring back a cut or paused node instead. Empty if there is none. */
function formatAlternativeFix({ replicas }: DatabaseView, cutActiveNode: string | undefined): string {
  if (cutActiveNode !== undefined) return ` · Reconnect ${cutActiveNode}`;
  const pausedNode = replicas.find(({ kind }) => kind === 'frozen')?.node;
  return pausedNode === undefined ? '' : ` · Resume ${pausedNode}`;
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
  { node, kind, answers, asking, impaired }: Replica,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { id, short: shortName, promotedBy: failoverManager } = database;
  const isStopped = kind === 'stopped';
  // The kind `unknown` means that the node runs, but its server has not responded in time.
  const isDown = !answers && asking !== true && (isStopped || kind === 'unknown');
  // A server that cannot open its file has a warning of its own, and starting it again would not help.
  if (failoverManager !== undefined || !isDown || impaired !== undefined) return [];
  if (!hasPersisted(`${id} ${node} ${kind}`, isStopped ? debounceMs.stopped : debounceMs.unresponsive)) return [];
  const restart = advise(lab, 'If it hangs', { do: 'restart', nodes: [node] });
  const advice = isStopped
    ? advise(lab, 'Start it in its last role', actionRemedy('start-servers', node))
    : { ...restart, ...adviseUnknownCause(restart.fix) };
  const message = `The server of ${shortName} on ${node} ${isStopped ? 'is stopped' : 'does not respond'}, so it cannot take over.`;
  return [{ code: 'replica/stopped', message, ...advice, node, database: id, unfinished: true }];
}

/**
 * Returns the warning about a backup that replicates nothing, even if it reports that it does. If its source is not the
 * active server, the advice is to point it at the active one.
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
  // A held server was active until an action made it read-only. It may have unique rows, so it gets `rejoin` instead.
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
  const subjects = sync === undefined || sync.unset === true ? [] : [sync.node ?? sync.from];
  return [{ code, message, ...advice, node, subjects, database: id }];
}
