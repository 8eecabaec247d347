import { hasElections, type DatabaseView } from '../../../../../shared/model/database.ts';
import type { RequiredService, FailoverPrediction } from '../../../../../shared/model/dependencies.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import { unresponsiveReasonTexts } from '../daemons/daemon-advice.ts';
import type { UnresponsiveReason } from '../daemons/daemon-connection.ts';
import type { IsDue, TimedNode } from '../daemons/delays.ts';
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
  /**
   * For each database, the nodes whose servers northd is configured to connect to (its remotes). Null while that is
   * unknown.
   */
  readonly remoteNodes: Readonly<Record<'nb' | 'sb', readonly string[] | null>>;
}

/** Everything from which the health of ovn-northd in a lab is judged. */
export interface NorthdInputs {
  readonly instances: readonly NorthdFacts[];
  readonly databases: Readonly<Record<'nb' | 'sb', DatabaseView>>;
  /** A change that northd has not applied. Null if there is none, or the contents of a database are unknown. */
  readonly backlog: NorthdBacklog | null;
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
}

/**
 * Determines on which nodes ovn-northd works or could take over, and why it does not on the others. Only the northd
 * that holds a lock in the Southbound is active, and the others are standbys. If only standbys work and none gets the
 * lock, northd counts as working nowhere.
 * @param hasPersisted tells whether a fault has lasted long enough to be reported
 */
export function judgeNorthd(inputs: NorthdInputs, hasPersisted: IsDue): NorthdJudgement {
  const { instances, databases } = inputs;
  // While clients cannot use a database, neither can northd. That outage has its own warning, so northd's connection
  // faults are not reported.
  const areDatabasesUsable = databaseIds.every(
    (id) => getQuorum(databases[id]).state === 'quorum' && databases[id].outage === undefined,
  );
  const { working, faulty, isUndecided, isDebouncingFault } = classifyInstances(
    inputs,
    hasPersisted,
    areDatabasesUsable,
  );

  const standbys = working.filter(({ state }) => typeof state === 'object' && state?.role === 'standby');
  const isStable = areDatabasesUsable && !isDebouncingFault && !isUndecided;
  const hasOnlyStandbys = isStable && standbys.length > 0 && standbys.length === working.length;
  const hasStuckInstance = faulty.some(({ fault }) => fault.kind === 'stuck');
  // An active northd that is stuck keeps the lock, so no standby can take over.
  const isBlocked = hasOnlyStandbys && (hasStuckInstance || hasPersisted('lock', 'stalled', standbys));
  const workingNodes = isBlocked ? [] : working.map(({ node }) => node);
  const faultSummary = describeAllFaults(faulty) || (isBlocked ? 'no ovn-northd is active' : '');
  const expectedCount = instances.filter(({ isExpected }) => isExpected).length;
  const canPredict = !isUndecided && workingNodes.length > 0;
  const hasSpareInstance = workingNodes.length >= 2;
  const isWaitingForLock = isBlocked && !hasStuckInstance;
  return {
    dependency: {
      name: 'northd',
      nodes: workingNodes,
      ...(faultSummary === '' ? {} : { why: faultSummary }),
      // `asking` means that the result is not known yet. Two working instances already survive a loss, whatever the
      // others do.
      ...(isUndecided && workingNodes.length < Math.min(2, expectedCount) ? { asking: true } : {}),
    },
    predictions: canPredict
      ? [
          ...(hasSpareInstance ? predictSingleRemoteFailures(working, databases) : []),
          ...predictLockTakeovers(inputs, faulty),
        ]
      : [],
    faultyInstances: faulty,
    nodesBlockedOnLock: isWaitingForLock ? standbys.map(({ node }) => node) : [],
  };
}

/** Sorts the instances into working and faulty ones. An instance that cannot be judged yet is in neither list. */
function classifyInstances(inputs: NorthdInputs, hasPersisted: IsDue, areDatabasesUsable: boolean) {
  const { instances, databases } = inputs;
  const working: NorthdFacts[] = [];
  const faulty: FaultyNorthd[] = [];
  let isUndecided = false;
  let isDebouncingFault = false;
  for (const instance of instances) {
    const { node, state, isExpected, hasRun } = instance;
    const hasBeenPolled = state !== null;
    if (!hasBeenPolled) {
      isUndecided ||= isExpected;
      continue;
    }
    const fault = findFault(instance, state, inputs, areDatabasesUsable);
    if (fault === null) {
      working.push(instance);
      continue;
    }
    if (fault.kind === 'stopped' && !isExpected) continue;
    const debounceKey = `${node} ${getDebounceKey(fault)}`;
    const affectedNodes = [instance];
    // The age of a backlog is remembered while an election hides that backlog.
    const isBacklog = fault.kind === 'stuck';
    if (hasPersisted(debounceKey, getDebounceKind(fault, hasRun), affectedNodes, isBacklog)) {
      faulty.push({ node, fault, description: describeFault(fault, databases) });
      continue;
    }
    isDebouncingFault = true;
    // northd may recover by itself, e.g. after an election. It then counts as working until the fault has persisted.
    const mayRecover = hasRun && ['disconnected', 'silent', 'stuck'].includes(fault.kind);
    if (mayRecover) working.push(instance);
    else isUndecided = true;
  }
  return { working, faulty, isUndecided, isDebouncingFault };
}

/**
 * Returns why one northd does not work, or null. Its connections are only judged while clients can use both databases.
 */
function findFault(
  { remoteNodes }: NorthdFacts,
  state: NorthdStatus | UnresponsiveReason,
  { databases, backlog }: NorthdInputs,
  areDatabasesUsable: boolean,
): NorthdFault | null {
  const isUnresponsive = typeof state === 'string';
  if (isUnresponsive) return { kind: state };
  if (state.role === 'paused') return { kind: 'paused' };
  if (!areDatabasesUsable) return null;
  const isKnownToLackLeader = (id: 'nb' | 'sb') =>
    remoteNodes[id]?.includes(getQuorum(databases[id]).leader ?? '') === false;
  const misdirectedId = databaseIds.find(isKnownToLackLeader);
  if (misdirectedId !== undefined) return { kind: 'misdirected', databaseId: misdirectedId };
  const disconnectedId = databaseIds.find((id) => !state.isConnectedTo[id]);
  if (disconnectedId !== undefined) return { kind: 'disconnected', databaseId: disconnectedId };
  return state.role === 'active' && backlog !== null ? { kind: 'stuck', backlog } : null;
}

/**
 * Returns the key by which a fault is debounced. `failing` has the key of `stopped`, because a daemon that keeps
 * crashing is sometimes found stopped.
 */
const getDebounceKey = (fault: NorthdFault) => {
  if (fault.kind === 'stuck') return fault.backlog.changeId;
  return fault.kind === 'failing' ? 'stopped' : fault.kind;
};

/**
 * Selects how long a fault must persist before it is reported. Each result names a delay in `debounceMs`
 * (daemons/delays.ts).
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
 * Predicts the losses of a voter after which no northd works, because each remaining northd has only the server on that
 * voter as its remote for one of the databases.
 */
function predictSingleRemoteFailures(
  working: readonly NorthdFacts[],
  databases: NorthdInputs['databases'],
): readonly FailoverPrediction[] {
  if (!hasElections(databases.nb)) return [];
  return getQuorum(databases.nb).voting.flatMap((lostNode) => {
    // A northd whose remotes are unknown is assumed to reach another server.
    const survivesLoss = ({ node, remoteNodes }: NorthdFacts) =>
      node !== lostNode && databaseIds.every((id) => remoteNodes[id]?.some((server) => server !== lostNode) !== false);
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
