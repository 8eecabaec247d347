import { isCutFrom, type Replica } from '../model/replica.ts';
import type { DatabaseView } from '../model/database.ts';
import type { QuorumState, Tally } from '../model/quorum.ts';

/**
 * Whether a standby is in sync with its *source*, the server that it replicates from. This file judges databases
 * without elections. It calls a primary *active*, as OVN does.
 */
export interface ReplicationStatus {
  /**
   * - `follows`: the source responds, is active, and is connected.
   * - `behind`: the same, but rows are missing.
   * - `outOfSync`: not in sync, even if the standby claims to be.
   * - `unknown`: there is not enough information.
   */
  readonly state: 'follows' | 'behind' | 'outOfSync' | 'unknown';
  /** The reason, e.g. `node-1 does not respond`. Empty for `follows`. */
  readonly reason: string;
}

/**
 * Determines whether a standby is in sync with its source. Returns null for a replica that is not a standby or does not
 * respond. The standby's own report (`sync`) is not enough, because ovsdb-server still reports `replicating` long after
 * the source has died. So this checks, in order: the standby itself, its link to the source, the source, the
 * connection, and the lag.
 */
export function getReplicationStatus(
  replica: Replica,
  { replicas }: Pick<DatabaseView, 'replicas'>,
): ReplicationStatus | null {
  if (replica.kind !== 'standby' || !replica.answers) return null;
  const { sync } = replica;
  if (sync === undefined) return { state: 'unknown', reason: '' };
  const activeReplicas = replicas.filter(({ answers, leads, cut }) => answers && leads === true && cut !== true);
  // The replica whose own address the standby replicates from. Undefined if the address belongs to no node, as is the
  // case for a virtual IP address.
  const directSource = replicas.find(({ node }) => node === sync.node);
  if (sync.node === replica.node) return outOfSync('it copies from itself');
  if (replica.cut === true) return outOfSync('it is disconnected');
  if (sync.unset === true) return outOfSync('it has no source');
  // The replica at the other end of the link: the direct source, or else the holder of the virtual IP address. That
  // holder is the active server, if there is exactly one.
  const actualSource = directSource ?? (activeReplicas.length === 1 ? activeReplicas[0] : undefined);
  if (actualSource !== undefined && isCutFrom(replica, actualSource.node))
    return outOfSync(`its link to ${actualSource.node} is cut`);
  // Without a direct source, check that a server holds the virtual IP address. Otherwise check the source itself.
  const sourceProblem =
    directSource === undefined
      ? findVirtualSourceProblem(activeReplicas, replicas)
      : findSourceProblem(replica, directSource, replicas);
  if (sourceProblem !== null) return sourceProblem;
  const { connected: isConnected, from: sourceAddress, behind: missingRows } = sync;
  if (isConnected === null) return { state: 'unknown', reason: 'its connection is unknown' };
  // A standby that is not connected may name no source, and its address is then empty.
  const sourceName = directSource?.node ?? (sourceAddress === '' ? 'a source' : sourceAddress);
  if (!isConnected) return outOfSync(`no connection to ${sourceName}`);
  return missingRows === null || missingRows === 0
    ? { state: 'follows', reason: '' }
    : { state: 'behind', reason: `${missingRows} ${missingRows === 1 ? 'row' : 'rows'} behind` };
}

function outOfSync(reason: string): ReplicationStatus {
  return { state: 'outOfSync', reason };
}

/**
 * Checks that exactly one server is active, and so holds the virtual IP address. Returns null if so. The standby's
 * connection proves nothing, because a connection to a dead server stays listed for minutes.
 */
function findVirtualSourceProblem(
  activeReplicas: readonly Replica[],
  replicas: readonly Replica[],
): ReplicationStatus | null {
  if (activeReplicas.length === 1) return null;
  if (replicas.some(({ asking }) => asking === true)) return { state: 'unknown', reason: 'waiting for other servers' };
  if (activeReplicas.length > 1) return outOfSync(`${activeReplicas.map(({ node }) => node).join(' and ')} are active`);
  const unresponsiveActive = replicas.find(mayBeActive);
  if (unresponsiveActive !== undefined) return outOfSync(`${unresponsiveActive.node} does not respond`);
  return outOfSync('no server is active');
}

/** Checks that a standby's source can send it the writes. Returns null if so. */
function findSourceProblem(standby: Replica, source: Replica, replicas: readonly Replica[]): ReplicationStatus | null {
  if (source.asking === true) return { state: 'unknown', reason: `waiting for ${source.node}` };
  if (source.kind === 'stopped') return outOfSync(`the server on ${source.node} is stopped`);
  if (source.refusesStatus === true && source.cut !== true)
    return standby.sync?.connected === false
      ? outOfSync(`no connection to ${source.node}`)
      : { state: 'unknown', reason: `${source.node} refuses to report its state` };
  if (!source.answers || source.leads === null) return outOfSync(`${source.node} does not respond`);
  if (!source.leads) {
    const canFollowStandby = standby.sync?.cascades === true;
    if (!canFollowStandby) return outOfSync(`${source.node} is not active`);
    // The source is a standby too, so check its own replication, which calls this function again. If standbys follow
    // each other in a cycle, that would never end. So pass on a list in which `standby` does not respond: a check that
    // comes back to it then stops at "does not respond" above.
    const sourceStatus = getReplicationStatus(source, {
      replicas: replicas.map((replica) => (replica === standby ? { ...replica, answers: false } : replica)),
    });
    if (sourceStatus?.state === 'unknown') return sourceStatus;
    if (sourceStatus?.state === 'outOfSync') return outOfSync(`its source ${source.node} does not replicate`);
  }
  return source.cut === true ? outOfSync(`${source.node} is disconnected`) : null;
}

/**
 * Whether a server was active at its last response, and has become unresponsive on a running node (kind `unknown`).
 * Such a server may still accept writes.
 */
export function mayBeActive({ kind, answers, leads }: Replica): boolean {
  return kind === 'unknown' && !answers && leads === true;
}

/** Lists the standbys that replicate from the active server, including those that are behind or impaired. */
export function listReplicatingStandbys(database: DatabaseView): readonly Replica[] {
  return database.replicas.filter((replica) =>
    ['follows', 'behind'].includes(getReplicationStatus(replica, database)?.state ?? ''),
  );
}

/**
 * Lists the nodes whose standbys can take over: they replicate from the active server, are fit to be promoted, and the
 * failover manager has not excluded them (`passedOver`).
 */
export function listFailoverReadyNodes(database: DatabaseView): readonly string[] {
  return listReplicatingStandbys(database)
    .filter((replica) => replica.passedOver === undefined && explainUnfitCandidate(replica, database) === null)
    .map(({ node }) => node);
}

/**
 * Lists the replicas that a failover manager or an administrator could promote, whether or not they are up to date.
 * That includes an unresponsive replica on a running node, since it may be unresponsive only to Quorate.
 */
export function listPromotableReplicas({ replicas }: Pick<DatabaseView, 'replicas'>): readonly Replica[] {
  // Disconnected from the network, or cut from every other replica that responds.
  const isIsolated = (replica: Replica) =>
    replica.cut === true ||
    (replica.cutFrom !== undefined &&
      replicas.every((other) => other === replica || !other.answers || isCutFrom(replica, other.node)));
  // A failover manager does not notice that a replica is behind or cannot write. Any other impairment rules the replica
  // out.
  const isRuledOut = ({ impaired, passedOver }: Replica) =>
    passedOver !== undefined || (impaired !== undefined && !['behind', 'cannot-write'].includes(impaired.cause));
  // Isolation only rules a replica out if there are more than two. With two, one cut link isolates both, and the
  // standby may still be promoted on its side.
  const doesIsolationRuleOut = replicas.length > 2;
  // The replica has data and its server may be running, but it is not active already.
  const mayBeStandby = ({ kind, leads }: Replica) =>
    ['standby', 'joining', 'candidate', 'unknown'].includes(kind) && leads !== true;
  return replicas.filter(
    (replica) => mayBeStandby(replica) && !isRuledOut(replica) && !(isIsolated(replica) && doesIsolationRuleOut),
  );
}

/**
 * Whether a standby responds, but does not receive or apply the writes. The replication state `behind` does not count,
 * since it only says that rows are missing at this moment. The impairment `behind` does, since it says that the standby
 * does not keep up.
 */
export function hasStaleStandby(database: DatabaseView): boolean {
  return database.replicas.some((replica) => {
    const replication = getReplicationStatus(replica, database);
    return replication !== null && (replication.state === 'outOfSync' || replica.impaired?.cause === 'behind');
  });
}

/**
 * Returns why a replica is unfit to become the primary, in a sentence without a full stop. Null if nothing is known
 * against it.
 */
export function explainUnfitCandidate(replica: Replica, database: DatabaseView): string | null {
  if (replica.impaired !== undefined) return replica.impaired.message;
  const replication = getReplicationStatus(replica, database);
  if (replication?.state === 'outOfSync') return `${replica.node} is not in sync: ${replication.reason}`;
  // Refusing clients only counts against a standby that responds.
  const isResponsiveStandby = replication !== null;
  return isResponsiveStandby ? (replica.refusesClients ?? null) : null;
}

/**
 * Computes the tally of a database without elections. Its state is `quorum` if exactly one replica is active. A
 * disconnected replica that claims to be active counts towards a split brain, because it still accepts writes from its
 * own node.
 * The tally has the same fields as one with elections: `leaders` are the active replicas, `voting` the responding ones,
 * and `members` all that have data.
 */
export function tallyActiveReplicas(database: DatabaseView): Tally {
  // Replicas of the kinds `none` and `spare` have no data.
  const dataReplicas = database.replicas.filter(({ kind }) => kind !== 'none' && kind !== 'spare');
  const responsiveReplicas = dataReplicas.filter(({ answers, leads }) => answers && leads !== null);
  const claimingActive = responsiveReplicas.filter(({ leads }) => leads === true);
  // A standby that cannot write stops replicating and calls itself active. It only counts as active if no other replica
  // is.
  const writableReplicas = claimingActive.filter(({ impaired }) => impaired?.cause !== 'cannot-write');
  const activeReplicas = writableReplicas.length > 0 ? writableReplicas : claimingActive;
  const [firstActive] = activeReplicas;
  const asking = dataReplicas.some((replica) => replica.asking === true);
  const kinds = dataReplicas.map(({ kind }) => kind);
  // The roles are known in two cases:
  // - At least one server responds.
  // - All servers are known to be down: at least one is stopped, and none has merely failed to respond in time (the
  //   replica kind `unknown`).
  const areRolesKnown = responsiveReplicas.length > 0 || (kinds.includes('stopped') && !kinds.includes('unknown'));
  const mayHaveUnseenActive = asking || !areRolesKnown || dataReplicas.some(mayBeActive);
  const state = deriveState(responsiveReplicas, activeReplicas, mayHaveUnseenActive);
  // In a split brain, an active server whose commits wait for a standby acknowledges no write.
  const nodesWithWaitingCommits = activeReplicas
    .filter(({ commitsWait }) => commitsWait === true)
    .map(({ node }) => node);
  return {
    ...(state === 'split' && nodesWithWaitingCommits.length > 0 ? { waiting: nodesWithWaitingCommits } : {}),
    state,
    votes: false,
    voters: 0,
    needed: 0,
    answering: responsiveReplicas.length,
    leader: state === 'quorum' ? (firstActive?.node ?? null) : null,
    leaders: activeReplicas.map(({ node }) => node),
    term: null,
    voting: responsiveReplicas.map(({ node }) => node),
    impaired:
      state === 'quorum' ? database.replicas.flatMap((replica) => explainUnfitCandidate(replica, database) ?? []) : [],
    members: dataReplicas.map(({ node }) => node),
    asking,
    disagreeing: state === 'split' ? activeReplicas.map(({ node }) => node) : [],
    disagreement: null,
  };
}

/**
 * Derives the state from the number of active replicas.
 * @param mayHaveUnseenActive whether a server that does not respond could be active
 */
function deriveState(
  responsiveReplicas: readonly Replica[],
  activeReplicas: readonly Replica[],
  mayHaveUnseenActive: boolean,
): QuorumState {
  if (activeReplicas.length > 1) return 'split';
  if (activeReplicas.length === 0) return mayHaveUnseenActive ? 'unknown' : 'no-leader';
  const hasConnectedOthers = responsiveReplicas.some(
    (replica) => !activeReplicas.includes(replica) && replica.cut !== true,
  );
  // If the only active server is disconnected, the replicas that are still connected have no leader.
  return activeReplicas[0]?.cut === true && hasConnectedOthers ? 'no-leader' : 'quorum';
}
