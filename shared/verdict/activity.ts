import { isCutFrom, type DatabaseView, type Replica } from '../model/database.ts';
import type { QuorumState, Tally } from '../model/quorum.ts';

/** The replication state of a backup (standby): whether it is in sync with its source. */
export interface ReplicationStatus {
  /**
   * - `follows`: the source responds, is active, and is connected.
   * - `behind`: the same, but rows are missing.
   * - `outOfSync`: not in sync, even if the backup claims to be.
   * - `unknown`: there is not enough information.
   */
  readonly state: 'follows' | 'behind' | 'outOfSync' | 'unknown';
  /** The reason, e.g. `node-1 does not respond`. Empty for `follows`. */
  readonly why: string;
}

/**
 * Determines whether a backup (standby) is in sync with its *source*, the server that it replicates from. Returns null
 * for a replica that is not a backup or does not respond.
 * The backup's own status is not enough, because ovsdb-server still reports `replicating` long after the source has
 * died. So this checks, in order: the backup's configuration and links, the state of the source, the connection to the
 * source, and the number of missing rows.
 */
export function getReplicationStatus(
  replica: Replica,
  { replicas }: Pick<DatabaseView, 'replicas'>,
): ReplicationStatus | null {
  if (replica.kind !== 'standby' || !replica.answers) return null;
  const { sync } = replica;
  if (sync === undefined) return { state: 'unknown', why: '' };
  const outOfSync = (why: string): ReplicationStatus => ({ state: 'outOfSync', why });
  const activeReplicas = replicas.filter((one) => one.answers && one.leads === true && one.cut !== true);
  const source = replicas.find(({ node }) => node === sync.node);
  if (sync.node === replica.node) return outOfSync('it copies from itself');
  if (replica.cut === true) return outOfSync('it is disconnected');
  if (sync.unset === true) return outOfSync('it has no source');
  // The server that really sends the data: the named source, or else the only active server.
  const sender = source ?? (activeReplicas.length === 1 ? activeReplicas[0] : undefined);
  if (sender !== undefined && isCutFrom(replica, sender.node)) return outOfSync(`its link to ${sender.node} is cut`);
  // If the source is not a node, it is a virtual IP address, which the active server holds. So exactly one server must
  // be active. The backup's connection proves nothing, since a connection to a dead server stays listed for minutes.
  if (source === undefined && activeReplicas.length !== 1) {
    if (replicas.some(({ asking }) => asking === true)) return { state: 'unknown', why: 'waiting for other servers' };
    const unresponsiveActive = activeReplicas.length === 0 ? replicas.find(mayBeActive) : undefined;
    if (unresponsiveActive !== undefined) return outOfSync(`${unresponsiveActive.node} does not respond`);
    return outOfSync(
      activeReplicas.length === 0
        ? 'no server is active'
        : `${activeReplicas.map(({ node }) => node).join(' and ')} are active`,
    );
  }
  if (source !== undefined) {
    if (source.asking === true) return { state: 'unknown', why: `waiting for ${source.node}` };
    if (source.kind === 'stopped') return outOfSync(`the server on ${source.node} is stopped`);
    if (source.refusesStatus === true && source.cut !== true)
      return sync.connected === false
        ? outOfSync(`no connection to ${source.node}`)
        : { state: 'unknown', why: `${source.node} refuses to report its state` };
    if (!source.answers || source.leads === null) return outOfSync(`${source.node} does not respond`);
    if (!source.leads && sync.cascades !== true) return outOfSync(`${source.node} is not active`);
    if (!source.leads) {
      // The source is itself a standby (cascading replication), so check its status, too. Such standbys can form a
      // cycle; marking this replica as unresponsive ends the recursion.
      const upstream = getReplicationStatus(source, {
        replicas: replicas.map((one) => (one === replica ? { ...one, answers: false } : one)),
      });
      if (upstream?.state === 'unknown') return upstream;
      if (upstream?.state === 'outOfSync') return outOfSync(`its source ${source.node} does not replicate`);
    }
    if (source.cut === true) return outOfSync(`${source.node} is disconnected`);
  }
  if (sync.connected === null) return { state: 'unknown', why: 'its connection is unknown' };
  if (!sync.connected) return outOfSync(`no connection to ${source?.node ?? sync.from}`);
  return sync.behind === null || sync.behind === 0
    ? { state: 'follows', why: '' }
    : { state: 'behind', why: `${sync.behind} ${sync.behind === 1 ? 'row' : 'rows'} behind` };
}

/**
 * Whether a server no longer responds (kind `unknown`: its node still runs), but was active at its last response. Such
 * a server may still accept writes.
 */
export function mayBeActive({ kind, answers, leads }: Replica): boolean {
  return kind === 'unknown' && !answers && leads === true;
}

/** Lists the backups that replicate from the active server, including those that are behind or impaired. */
export function listReplicatingBackups(database: DatabaseView): readonly Replica[] {
  return database.replicas.filter((replica) =>
    ['follows', 'behind'].includes(getReplicationStatus(replica, database)?.state ?? ''),
  );
}

/**
 * Lists the nodes whose backups can take over: they replicate from the active server, are not impaired, and are not
 * excluded from promotion (`passedOver`).
 */
export function listFailoverReadyNodes(database: DatabaseView): readonly string[] {
  return listReplicatingBackups(database)
    .filter((replica) => replica.passedOver === undefined && explainUnfitCandidate(replica, database) === null)
    .map(({ node }) => node);
}

/**
 * Lists the replicas that a failover manager or an administrator could promote, whether or not they are up to date.
 * That includes an unresponsive replica on a running node, since it may be unresponsive only to Quorate.
 */
export function listPromotableReplicas({ replicas }: Pick<DatabaseView, 'replicas'>): readonly Replica[] {
  // Isolated: disconnected from the network, or cut from every other replica that responds.
  const isIsolated = (replica: Replica) =>
    replica.cut === true ||
    (replica.cutFrom !== undefined &&
      replicas.every((other) => other === replica || !other.answers || isCutFrom(replica, other.node)));
  // A failover manager skips a replica that it has excluded itself (`passedOver`), or that is impaired. The exceptions
  // are a replica that is behind or cannot write, since the manager does not notice that.
  const isRuledOut = ({ impaired, passedOver }: Replica) =>
    passedOver !== undefined || (impaired !== undefined && !['behind', 'cannot-write'].includes(impaired.cause));
  return replicas.filter(
    (one) =>
      ['standby', 'joining', 'candidate', 'unknown'].includes(one.kind) &&
      one.leads !== true &&
      !isRuledOut(one) &&
      // With only two replicas, a cut isolates both, so either side may promote its own.
      !(isIsolated(one) && replicas.length > 2),
  );
}

/** Whether a backup responds, but does not get or apply the writes. */
export function hasStaleBackup(database: DatabaseView): boolean {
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
  if (replication?.state === 'outOfSync') return `${replica.node} is not in sync: ${replication.why}`;
  // Refusing clients only counts against a backup that responds.
  return replication === null ? null : (replica.refusesClients ?? null);
}

/**
 * Computes the equivalent of a quorum for a database without votes: the state is `quorum` if exactly one replica is
 * active (the primary). A disconnected replica that claims to be active counts towards a split, because it still
 * accepts writes from its own node. If it is the only active one while connected replicas respond, the state is
 * `no-leader`. Nodes of the kinds `none` and `spare` have no data, and are ignored.
 */
export function tallyActiveReplicas(database: DatabaseView): Tally {
  const dataReplicas = database.replicas.filter(({ kind }) => kind !== 'none' && kind !== 'spare');
  const responding = dataReplicas.filter(({ answers, leads }) => answers && leads !== null);
  const claimingActive = responding.filter(({ leads }) => leads === true);
  // A backup that cannot write stops replicating and calls itself active, but accepts no writes.
  const writable = claimingActive.filter(({ impaired }) => impaired?.cause !== 'cannot-write');
  const activeReplicas = writable.length > 0 ? writable : claimingActive;
  const [firstActive] = activeReplicas;
  const asking = dataReplicas.some((replica) => replica.asking === true);
  const kinds = dataReplicas.map(({ kind }) => kind);
  // The state is also known without any response, if a server is stopped on a running node and no server is merely
  // unresponsive (`unknown`).
  const isKnown = responding.length > 0 || (kinds.includes('stopped') && !kinds.includes('unknown'));
  const mayHaveUnseenActive = asking || !isKnown || dataReplicas.some(mayBeActive);
  const state = deriveState(responding, activeReplicas, mayHaveUnseenActive);
  const nodesWithWaitingCommits = activeReplicas
    .filter(({ commitsWait }) => commitsWait === true)
    .map(({ node }) => node);
  return {
    ...(state === 'split' && nodesWithWaitingCommits.length > 0 ? { waiting: nodesWithWaitingCommits } : {}),
    state,
    votes: false,
    voters: 0,
    needed: 0,
    answering: responding.length,
    leader: state === 'quorum' ? (firstActive?.node ?? null) : null,
    leaders: activeReplicas.map(({ node }) => node),
    term: null,
    voting: responding.map(({ node }) => node),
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
  responding: readonly Replica[],
  active: readonly Replica[],
  mayHaveUnseenActive: boolean,
): QuorumState {
  if (active.length > 1) return 'split';
  if (active.length === 0) return mayHaveUnseenActive ? 'unknown' : 'no-leader';
  const hasConnectedOthers = responding.some((replica) => !active.includes(replica) && replica.cut !== true);
  // A disconnected server accepts no writes from other nodes. On a single node there are no others.
  return active[0]?.cut === true && hasConnectedOthers ? 'no-leader' : 'quorum';
}
