import { hasElections } from '../../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { RequiredService, FailoverPrediction } from '../../../../../shared/model/dependencies.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import { unresponsiveReasonTexts } from '../daemons/daemon-advice.ts';
import type { UnresponsiveReason } from '../daemons/daemon-process.ts';
import type { IsDue, TimedNode } from '../daemons/delays.ts';
import { listPossibleLeaders, type RemotePath } from '../routes/resolve-remotes.ts';
import type { NorthdBacklog } from './backlog.ts';
import type { NorthdStatus } from './source.ts';

const databaseIds = ['nb', 'sb'] as const;

/** The observed state of ovn-northd on a node that is running and connected to its networks. */
export interface NorthdFacts extends TimedNode {
  readonly node: string;
  /** Its status, or the reason why it does not respond. Null before the initial poll. */
  readonly state: NorthdStatus | UnresponsiveReason | null;
  /** Whether it is known to have run on this node (see `DaemonConnection.hasRun`). */
  readonly hasRun: boolean;
  /** Whether the recipe runs a northd on this node. */
  readonly isExpected: boolean;
  /** For each database, where the remotes of northd lead. Null while that is unknown. */
  readonly paths: Readonly<Record<'nb' | 'sb', readonly RemotePath[] | null>>;
}

/** Everything from which the health of ovn-northd in a lab is judged. */
export interface NorthdInputs {
  readonly instances: readonly NorthdFacts[];
  readonly databases: Readonly<Record<'nb' | 'sb', DatabaseView>>;
  /** A change that northd has not applied. Null if there is none, or the contents of a database are unknown. */
  readonly backlog: NorthdBacklog | null;
  /** True if all nodes have just started, and no northd has been seen active and without a fault since then. */
  readonly isStarting?: boolean;
}

/**
 * Why one ovn-northd does not work. `misdirected`: its remotes do not include the database's leader. `stuck`: it is
 * active, but does not apply changes.
 */
export type NorthdFault =
  | { readonly kind: UnresponsiveReason | 'paused' }
  | { readonly kind: 'misdirected' | 'disconnected'; readonly databaseId: 'nb' | 'sb' }
  | { readonly kind: 'stuck'; readonly backlog: NorthdBacklog };

export interface FaultyNorthd {
  readonly node: string;
  readonly fault: NorthdFault;
  /** The fault as the predicate of a sentence, e.g. `is paused`. */
  readonly description: string;
}

/** The health of ovn-northd across a lab. */
export interface NorthdJudgement {
  /** northd as a dependency of the Northbound, with the nodes on which it works. The lab's headline uses this. */
  readonly dependency: RequiredService;
  /** The node losses after which no northd would reach a database. */
  readonly predictions: readonly FailoverPrediction[];
  readonly faultyInstances: readonly FaultyNorthd[];
  /**
   * The nodes of the standbys, if none of them has been granted the Southbound lock for a long time. Otherwise empty.
   */
  readonly nodesBlockedOnLock: readonly string[];
  /** Whether a northd is active and has no fault, while clients can use both databases. */
  readonly isActiveOneWorking: boolean;
  /** Whether the lab has just started, and it is still open whether northd will work. */
  readonly isUnproven: boolean;
}

/**
 * Determines on which nodes ovn-northd works or could take over, and why it does not on the others.
 * 1. Each instance is classified by itself (see {@link InstanceHealth}).
 * 2. Only the northd that holds a lock in the Southbound is active, and the others are standbys. If only standbys work
 *    and none gets the lock, they are *blocked*, and northd counts as working nowhere.
 * 3. If it works somewhere, the node losses that would stop it are predicted.
 * @param isDue debounces a problem: it tells whether the problem has persisted long enough to be reported
 */
export function judgeNorthd(inputs: NorthdInputs, isDue: IsDue): NorthdJudgement {
  const { instances, databases } = inputs;
  // While clients cannot use a database, neither can northd. That outage has its own warning, so northd's connection
  // faults are not reported.
  const areDatabasesUsable = databaseIds.every(
    (id) => getQuorum(databases[id]).state === 'quorum' && databases[id].outage === undefined,
  );
  const classified = instances.map((instance) => ({
    instance,
    health: classifyInstance(instance, inputs, isDue, areDatabasesUsable),
  }));
  const working = classified
    .filter(({ health }) => health === 'working' || health === 'may-recover')
    .map(({ instance }) => instance);
  const faulty = classified.flatMap(({ health }) => (typeof health === 'string' ? [] : [health]));
  const isUndecided = classified.some(({ health }) => health === 'undecided');
  const mayAnyRecover = classified.some(({ health }) => health === 'may-recover');

  const standbys = working.filter(({ state }) => typeof state === 'object' && state?.role === 'standby');
  // The lock is only judged while nothing else is in flux.
  const isStable = areDatabasesUsable && !mayAnyRecover && !isUndecided;
  const hasOnlyStandbys = isStable && standbys.length > 0 && standbys.length === working.length;
  const hasStuckInstance = faulty.some(({ fault }) => fault.kind === 'stuck');
  // A stuck northd keeps the lock, so the standbys are blocked at once. Otherwise they get some time to obtain it.
  const isBlocked = hasOnlyStandbys && (hasStuckInstance || isDue('lock', 'stalled', standbys));
  const isActiveOneWorking =
    areDatabasesUsable &&
    classified.some(
      ({ instance: { state }, health }) =>
        health === 'working' && typeof state === 'object' && state?.role === 'active',
    );
  // A fault that is not due yet is excused because northd worked a moment ago. After a start of the lab, it has not.
  const isUnproven =
    inputs.isStarting === true && areDatabasesUsable && !isActiveOneWorking && !isBlocked && working.length > 0;
  const workingNodes = isBlocked || isUnproven ? [] : working.map(({ node }) => node);
  const faultSummary = describeAllFaults(faulty) || (isBlocked ? 'no ovn-northd is active' : '');
  const expectedCount = instances.filter(({ isExpected }) => isExpected).length;
  const canPredict = !isUndecided && workingNodes.length > 0;
  // With a single working northd, `dependency` already says that its node must not be lost.
  const hasSpareInstance = workingNodes.length >= 2;
  const isWaitingForLock = isBlocked && !hasStuckInstance;
  return {
    dependency: {
      name: 'northd',
      nodes: workingNodes,
      ...(faultSummary === '' ? {} : { why: faultSummary }),
      // `asking` tells the headline that the result is not known yet. That is unnecessary once two instances work (or
      // all, if there are fewer), because undecided ones would add nothing to surviving the loss of one node.
      ...(isUnproven || (isUndecided && workingNodes.length < Math.min(2, expectedCount)) ? { asking: true } : {}),
    },
    predictions: canPredict
      ? [
          ...(hasSpareInstance ? predictSingleRemoteFailures(working, databases) : []),
          ...predictLockTakeovers(inputs, faulty),
        ]
      : [],
    faultyInstances: faulty,
    nodesBlockedOnLock: isWaitingForLock ? standbys.map(({ node }) => node) : [],
    isActiveOneWorking,
    isUnproven,
  };
}

/**
 * The health of one northd. It is a {@link FaultyNorthd} if a fault is due, and otherwise one of these:
 * - `working`: it has no fault.
 * - `may-recover`: its fault is not due yet, and may pass by itself, e.g. after an election. It counts as working.
 * - `undecided`: it has not been polled, or has another fault that is not due yet. It counts as neither.
 * - `not-needed`: the recipe runs no northd on this node, and none was found.
 */
type InstanceHealth = FaultyNorthd | 'working' | 'may-recover' | 'undecided' | 'not-needed';

function classifyInstance(
  instance: NorthdFacts,
  inputs: NorthdInputs,
  isDue: IsDue,
  areDatabasesUsable: boolean,
): InstanceHealth {
  const { node, state, isExpected, hasRun } = instance;
  if (state === null) return isExpected ? 'undecided' : 'not-needed';
  const fault = findFault(instance, state, inputs, areDatabasesUsable);
  if (fault === null) return 'working';
  if (fault.kind === 'stopped' && !isExpected) return 'not-needed';
  // A backlog cannot be observed during an election. If it was due before, this flag makes it due again right after.
  const isBacklog = fault.kind === 'stuck';
  if (isDue(`${node} ${getDebounceKey(fault)}`, getDebounceKind(fault, hasRun), [instance], isBacklog))
    return { node, fault, description: describeFault(fault, inputs.databases) };
  return hasRun && ['disconnected', 'silent', 'stuck'].includes(fault.kind) ? 'may-recover' : 'undecided';
}

/**
 * Returns why one northd does not work, or null. Its connections are only judged while clients can use both databases.
 */
function findFault(
  { paths }: NorthdFacts,
  state: NorthdStatus | UnresponsiveReason,
  { databases, backlog }: NorthdInputs,
  areDatabasesUsable: boolean,
): NorthdFault | null {
  const isUnresponsive = typeof state === 'string';
  if (isUnresponsive) return { kind: state };
  if (state.role === 'paused') return { kind: 'paused' };
  if (!areDatabasesUsable) return null;
  const isKnownToLackLeader = (id: 'nb' | 'sb') =>
    listPossibleLeaders(paths[id])?.includes(getQuorum(databases[id]).leader ?? '') === false;
  const misdirectedId = databaseIds.find(isKnownToLackLeader);
  if (misdirectedId !== undefined) return { kind: 'misdirected', databaseId: misdirectedId };
  const disconnectedId = databaseIds.find((id) => !state.isConnectedTo[id]);
  if (disconnectedId !== undefined) return { kind: 'disconnected', databaseId: disconnectedId };
  return state.role === 'active' && backlog !== null ? { kind: 'stuck', backlog } : null;
}

/**
 * Returns the key that identifies a fault from one poll to the next; a new key restarts its delay. A `stuck` northd is
 * identified by the change that it has not applied, so progress restarts the delay. `failing` has the key of `stopped`,
 * because a daemon that keeps crashing is sometimes found stopped.
 */
const getDebounceKey = (fault: NorthdFault) => {
  if (fault.kind === 'stuck') return fault.backlog.changeId;
  return fault.kind === 'failing' ? 'stopped' : fault.kind;
};

/**
 * Selects how long a fault must persist before it is reported. The results are names of delays (daemons/delays.ts),
 * which northd shares with other daemons:
 * - `certain`: no delay, since the state is never transient.
 * - `ended`: a short one, for a stopped or misconfigured daemon that an action may just be restarting.
 * - `absent` and `stalled`: longer ones, for a daemon that may yet start, or yet make progress.
 * - `busy` and `slow`: the longest, for a daemon that may yet respond, or yet reconnect after an election.
 */
function getDebounceKind({ kind }: NorthdFault, hasRun: boolean): Parameters<IsDue>[1] {
  if (kind === 'paused' || kind === 'frozen') return 'certain';
  if (kind === 'stopped') return hasRun ? 'ended' : 'absent';
  if (kind === 'misdirected') return 'ended';
  if (kind === 'stuck') return 'stalled';
  if (kind === 'failing') return 'absent';
  return kind === 'silent' ? 'busy' : 'slow';
}

function describeFault(fault: NorthdFault, databases: NorthdInputs['databases']): string {
  switch (fault.kind) {
    case 'paused':
      return 'is paused';
    case 'misdirected':
      return `lacks the address of the server that accepts the writes of ${databases[fault.databaseId].short}`;
    case 'disconnected':
      return `is not connected to ${databases[fault.databaseId].short}`;
    case 'stuck':
      return `is active, but does not update ${databases.sb.short}`;
    case 'stopped':
    case 'failing':
    case 'frozen':
    case 'silent':
      return unresponsiveReasonTexts[fault.kind];
  }
}

/**
 * Describes all faults in one sentence, e.g. `ovn-northd on node-1 and node-2 is paused`. Returns an empty string if
 * there are none.
 */
function describeAllFaults(faulty: readonly FaultyNorthd[]): string {
  const descriptions = [...new Set(faulty.map(({ description }) => description))];
  const formatNodes = (faultText: string) =>
    formatList(faulty.filter(({ description }) => description === faultText).map(({ node }) => node));
  return descriptions.map((faultText) => `ovn-northd on ${formatNodes(faultText)} ${faultText}`).join('; ');
}

/**
 * Predicts the losses of a node after which no northd works, because each remaining northd has only the server or proxy
 * on that node as its remote for one of the databases.
 */
function predictSingleRemoteFailures(
  working: readonly NorthdFacts[],
  databases: NorthdInputs['databases'],
): readonly FailoverPrediction[] {
  if (!hasElections(databases.nb)) return [];
  const proxyNodes = working
    .flatMap(({ paths }) => databaseIds.flatMap((id) => paths[id] ?? []))
    .flatMap(({ via }) => via);
  return [...new Set([...getQuorum(databases.nb).voting, ...proxyNodes])].flatMap((lostNode) => {
    const avoidsLostNode = ({ via, server }: RemotePath) => server !== lostNode && !via.includes(lostNode);
    // A northd whose remotes are unknown is assumed to reach another server.
    const survivesLoss = ({ node, paths }: NorthdFacts) =>
      node !== lostNode && databaseIds.every((id) => paths[id]?.some(avoidsLostNode) !== false);
    return working.some(survivesLoss)
      ? []
      : [{ without: [lostNode], fails: `ovn-northd only has the address of ${lostNode}` }];
  });
}

/**
 * Predicts the node losses after which a standby that cannot reach the Northbound could become active. Such a standby
 * still requests the Southbound lock. The lock is granted anew when its holder or the Southbound's leader is lost.
 */
function predictLockTakeovers(
  { instances, databases }: NorthdInputs,
  faulty: readonly FaultyNorthd[],
): readonly FailoverPrediction[] {
  const listLockContenders = (role: NorthdStatus['role']) =>
    instances.flatMap(({ node, state }) =>
      typeof state === 'object' && state?.role === role && state.isConnectedTo.sb ? node : [],
    );
  const activeNodes = listLockContenders('active');
  const southboundLeader = getQuorum(databases.sb).leader;
  const nodesWhoseLossFreesLock = new Set(southboundLeader === null ? activeNodes : [...activeNodes, southboundLeader]);
  const isCutOffFromNorthbound = (fault: NorthdFault) => 'databaseId' in fault && fault.databaseId === 'nb';
  return faulty
    .filter(({ node, fault }) => isCutOffFromNorthbound(fault) && listLockContenders('standby').includes(node))
    .flatMap(({ node }) => {
      const fails = `ovn-northd on ${node} could become the active one, but does not reach ${databases.nb.short}`;
      return [...nodesWhoseLossFreesLock]
        .filter((lostNode) => lostNode !== node)
        .map((lostNode) => ({ without: [lostNode], fails }));
    });
}
