import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { Replica } from '../../../../../shared/model/replica.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { listForeignReplicas, markForeignReplicas } from '../../../../../shared/verdict/foreign.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import { parseRaftHost } from '../../../../engines/nodes/addresses.ts';
import { LeaderlessTimer } from '../../../../core/observers/leaderless.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { NodeSources, type WatchedNode } from '../../../../core/observers/node-sources.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import type { ObservedOvnDatabase } from '../ovsdb/database-server.ts';
import { DatabaseSource, type SourceChange } from './database-source.ts';
import { ClusterOrigins } from './origins.ts';
import { predictBrokenRaftLinks, predictFullLeaderDisk } from './predictions.ts';
import { diagnoseRaftImpairment, adviseCompaction } from './impairment.ts';
import { LeaderView, type FollowerProblem } from './leader-view.ts';
import { buildRaftReplica, type RaftReplicaFacts } from './replica.ts';
import type { KnownNodes } from '../../../../core/recipes/service-commands.ts';

/** The facts that the observer of a Raft database needs from other sources. */
export interface RaftWatchContext {
  findNodeByAddress(address: string): string | null;
  isNodeResponding(node: string): boolean;
  getMemberRole(node: string): string | null;
  /** Whether the product's list of members says that this node has servers of the Northbound and the Southbound. */
  isCentral?(node: string): boolean;
  isDiskFull(node: string, database: ObservedOvnDatabase): boolean;
  /** Whether the node itself reports that it is in no cluster. */
  isUnjoined?(node: string): boolean;
  /** The milliseconds that slow links add to a round trip. */
  getLinkDelayMs?(): number;
  /** Returns the lab's nodes, whose images decide how a server is restarted. */
  getNodes?(): KnownNodes;
}

/**
 * The interval between two polls of each server: with a stable leader, during an election, and once an election has
 * stalled. The leader is polled more often, see `leader-view.ts`.
 */
const pollIntervalMs = { stable: 3000, electing: 150, stalled: 1000 };
/** The time after which an election without a result counts as stalled, and is polled less often. */
const fastPollingDurationMs = 30_000;

/**
 * Observes one clustered (Raft) OVSDB database across all nodes, and builds its `DatabaseView`.
 *
 * Each node's server has a `DatabaseSource` with three parts: the `row` about its role that the server pushes, the
 * `status` that is polled with `cluster/status`, and its `files`, i.e. what its database file and log show. After each
 * change of a source, this class determines the leader, records in `LeaderView` what the leader reports about the
 * followers, adapts the polling if there is an election, and discards the cached view.
 */
export class RaftDatabaseWatch {
  readonly #sources: NodeSources<DatabaseSource>;
  readonly #leaderlessTimer = new LeaderlessTimer();
  readonly #leaderView = new LeaderView();
  readonly #origins: ClusterOrigins;
  /** The server that describes itself as the leader, can write and is not cut off. */
  #leader: DatabaseSource | null = null;
  #electingSince: Millis | null = null;
  #cancelSwitchToSlowPolling: () => void = () => {};
  #view: DatabaseView | null = null;

  constructor(
    readonly database: ObservedOvnDatabase,
    private readonly options: {
      readonly sockets: (nodeId: string) => NodeSockets;
      readonly now: () => Millis;
      readonly context: RaftWatchContext;
      readonly onChange: () => void;
      /** Called when a poll has only confirmed the previous state. */
      readonly onUnchanged: () => void;
    },
  ) {
    const { sockets, now } = options;
    this.#origins = new ClusterOrigins(database.id, () => {
      this.invalidateView();
      options.onChange();
    });
    this.#sources = new NodeSources((node) => {
      const source: DatabaseSource = new DatabaseSource({
        sockets: sockets(node.id),
        node: node.name,
        database,
        now,
        onChange: (change) => {
          if (this.#sources.get(node.name) === source) this.#handleSourceChange(change);
        },
      });
      return source;
    });
  }

  get sources(): readonly DatabaseSource[] {
    return this.#sources.all;
  }

  /** The servers from which the contents may be read: all but those of another cluster. */
  get readableSources(): readonly DatabaseSource[] {
    const { foreignNodes } = this;
    return this.sources.filter(({ node }) => !foreignNodes.includes(node));
  }

  /** The nodes whose servers belong to another cluster. */
  get foreignNodes(): readonly string[] {
    // This is asked after every response of a node, so it only builds the view if the servers' cluster ids differ.
    const clusterIds = new Set(
      this.sources.flatMap(({ row, status }) => (row === null ? [] : [status?.clusterId ?? row.clusterId])),
    );
    if (clusterIds.size <= 1 && !clusterIds.has(null)) return [];
    return this.getView().replicas.flatMap(({ node, foreign }) => (foreign === true ? [node] : []));
  }

  /** Sets the nodes whose servers are observed. */
  setNodes(nodes: readonly WatchedNode[]): void {
    this.#sources.syncWithNodes(nodes);
    this.#handleSourceChange('row');
  }

  getView(): DatabaseView {
    this.#view ??= this.#buildView();
    return this.#view;
  }

  /**
   * Whether every problem that the leader reports is confirmed, and no server's files or rows are still being read to
   * find a cause.
   */
  get isDiagnosisComplete(): boolean {
    const isReading = this.#origins.isReading || this.sources.some(({ files }) => files.isReading);
    return !this.#leaderView.hasUnconfirmedProblem && !isReading;
  }

  /**
   * Returns two kinds of warning:
   * - A server works, but a failed write has left its database file incomplete, so it cannot start again.
   * - The leader's disk is full.
   */
  listWarnings(): readonly Warning[] {
    const { database } = this;
    const { id, short } = database;
    return this.getView().replicas.flatMap(({ node, answers, impaired }): readonly Warning[] => {
      const error = this.#sources.get(node)?.files.error;
      if (!answers || impaired !== undefined) return [];
      if (error?.operation === 'write') {
        const message = `The database file of ${short} on ${node} is incomplete, because a write failed. This server still works, but cannot start again.`;
        const advice = adviseCompaction(`Free disk space on ${node} if it is still full.`, node, database);
        return [{ code: 'replica/lost-entries', message, ...advice, quote: error.quote, node, database: id }];
      }
      if (node !== this.#findLeaderWithFullDisk()) return [];
      const message = `The disk of ${node} is full. It leads ${short}, and will fail with one of the next writes.`;
      return [{ code: 'replica/low-on-disk', message, fix: `Free disk space on ${node}.`, node, database: id }];
    });
  }

  asking(node: string): boolean {
    return this.#sources.isAwaitingFirstResponse(node);
  }

  /** Discards the cached view, because something in {@link RaftWatchContext} has changed. */
  invalidateView(): void {
    this.#view = null;
  }

  close(): void {
    this.#cancelSwitchToSlowPolling();
    this.#sources.close();
  }

  /**
   * Handles a change of one source. The kinds of change are:
   * - `row`: the server's row in the `_Server` database shows a new role, or the server has started or stopped
   *   responding.
   * - `status`: a poll of `cluster/status` shows a new role, term or leader.
   * - `same`: a poll shows nothing new.
   * - `facts`: anything else.
   */
  #handleSourceChange(change: SourceChange): void {
    this.#view = null;
    const hadNoProblems = this.#leaderView.hasNoProblems;
    this.#updateLeader();
    const isElecting = this.#electingSince !== null;
    const isStillHealthy = hadNoProblems && this.#leaderView.hasNoProblems && !isElecting;
    if (change === 'same' && isStillHealthy) return this.options.onUnchanged();
    if (change === 'row' || change === 'status') this.#trackElection();
    if (change === 'row') for (const source of this.sources) void source.poll();
    this.options.onChange();
  }

  /**
   * Determines the leader, and records what it reports about the other servers. Then investigates the servers that have
   * a problem.
   */
  #updateLeader(): void {
    const leader = this.#findWorkingLeader();
    if (leader?.status == null || leader.statusAt === null) this.#leaderView.reset();
    else this.#leaderView.record(leader.status, leader.statusAt, this.options.context.getLinkDelayMs?.());
    if (this.#leader !== leader) {
      this.#leader?.setPollInterval(pollIntervalMs.stable);
      this.#leader = leader;
    }
    if (this.#electingSince === null) leader?.setPollInterval(this.#leaderView.nextPollDelayMs);
    for (const source of this.sources) this.#investigateProblems(source);
  }

  /** Of the servers that describe themselves as the leader, returns the working one with the newest term. */
  #findWorkingLeader(): DatabaseSource | null {
    const selfDeclaredLeaders = this.sources.filter(
      ({ answers, row, status }) => answers && row?.leads && status?.role === 'leader',
    );
    // A server can belong to a *foreign* cluster, e.g. after a start with empty data. It is excluded, because the terms
    // of two clusters cannot be compared.
    const foreignNodes =
      selfDeclaredLeaders.length < 2 ? [] : listForeignReplicas(this.#buildView()).map(({ node }) => node);
    const leadersOfOwnCluster = selfDeclaredLeaders.filter(({ node }) => !foreignNodes.includes(node));
    // Ignore a leader that is cut off, because it would report all followers as unreachable. Also ignore one with the
    // status `failed`, because it cannot write.
    const workingLeaders = leadersOfOwnCluster.filter(
      (source) => source.status?.status !== 'failed' && !this.#isCut(source),
    );
    return workingLeaders.toSorted((a, b) => (b.status?.term ?? 0) - (a.status?.term ?? 0))[0] ?? null;
  }

  /** Polls a server that may hang, and reads the files of one that has a problem, to find the cause. */
  #investigateProblems(source: DatabaseSource): void {
    // If a suspect responds, it does not hang, but only cannot reach the leader.
    if (this.#isSuspectedHung(source)) void source.poll();
    // Keep reading after a failed write, because only the log shows when the file has been rewritten.
    const hasFailedWrite = source.status?.status === 'failed' || source.files.error?.operation === 'write';
    if (hasFailedWrite || this.#getProblem(source) !== null) source.files.refresh();
  }

  /** Whether the engine has disconnected the server's node from the network that has its Raft address. */
  #isCut({ node, status }: DatabaseSource): boolean {
    const detached = this.#sources.nodes.find(({ name }) => name === node)?.disconnectedAddresses ?? [];
    return status?.address != null && detached.includes(parseRaftHost(status.address));
  }

  /** Returns the problem that the leader sees with this server, or null. */
  #getProblem({ serverId }: DatabaseSource): FollowerProblem | null {
    return serverId === null ? null : this.#leaderView.getProblem(serverId);
  }

  /**
   * Whether the leader has stopped receiving messages from this server, and the server has not responded to the
   * observer since they stopped.
   */
  #isSuspectedHung({ serverId, lastAnswerAt }: DatabaseSource): boolean {
    return serverId !== null && this.#leaderView.isUnreachableAndUnresponsive(serverId, lastAnswerAt ?? 0);
  }

  /**
   * Polls all servers frequently while an election is going on, because followers do not push the name of their new
   * leader. The election is over when there is a leader, and every voter names that leader. Also records since when the
   * database has had no leader.
   */
  #trackElection(): void {
    const { now } = this.options;
    const quorum = getQuorum(this.getView());
    const previousLeaderlessSince = this.#leaderlessTimer.since;
    this.#leaderlessTimer.record(quorum.leader !== null, now());
    if (previousLeaderlessSince !== this.#leaderlessTimer.since) this.#view = null;

    const getNamedLeader = (replica: DatabaseView['replicas'][number]) =>
      replica.leads ? replica.node : replica.leader;
    const hasVoterWithoutLeader = this.getView().replicas.some(
      (replica) => replica.answers && replica.votes === true && getNamedLeader(replica) === null,
    );
    const isElectionOver = quorum.leader !== null && quorum.disagreement === null && !hasVoterWithoutLeader;
    if (isElectionOver || quorum.state === 'unknown') {
      this.#electingSince = null;
      this.#cancelSwitchToSlowPolling();
      this.#setPollInterval(pollIntervalMs.stable);
      return;
    }
    if (this.#electingSince === null) {
      this.#electingSince = now();
      this.#setPollInterval(pollIntervalMs.electing);
      this.#cancelSwitchToSlowPolling();
      this.#cancelSwitchToSlowPolling = nodeTimers.after(fastPollingDurationMs, () =>
        this.#setPollInterval(pollIntervalMs.stalled),
      );
    }
  }

  #setPollInterval(ms: number): void {
    for (const source of this.sources)
      source.setPollInterval(source === this.#leader ? Math.min(ms, this.#leaderView.nextPollDelayMs) : ms);
  }

  /**
   * Builds the view: one replica per node, with a diagnosis if it is impaired. Then it marks the replicas of foreign
   * clusters, and adds the failures that broken links or a full disk on the leader will cause.
   */
  #buildView(): DatabaseView {
    const { id, title, short, protocol, traits, ports } = this.database;
    const replicas = this.#sources.nodes.map((node) => this.#buildReplica(node));
    const view = {
      id,
      title,
      short,
      protocol,
      traits,
      ...(ports === undefined ? {} : { ports }),
      electionTimer: null,
      replicas,
      ...(this.#leaderlessTimer.since === null ? {} : { leaderlessSince: this.#leaderlessTimer.since }),
    };
    const foreignNodes = listForeignNodes(view);
    const [electionTimer = null] = this.sources.flatMap(({ node, status }) =>
      foreignNodes.includes(node) ? [] : (status?.electionTimerMs ?? []),
    );
    const leaderWithFullDisk = this.#findLeaderWithFullDisk();
    const viewWithLinkPredictions = predictBrokenRaftLinks(
      this.#origins.markEmptyStarts(markForeignReplicas({ ...view, electionTimer }, foreignNodes), this.sources),
    );
    return leaderWithFullDisk === null
      ? viewWithLinkPredictions
      : predictFullLeaderDisk(viewWithLinkPredictions, leaderWithFullDisk);
  }

  #buildReplica(node: WatchedNode): Replica {
    const { context } = this.options;
    // MicroOVN keeps its list of members in a third database, `cluster`. A member's role, e.g. `spare`, only applies to
    // that one, and the service `central` only to the Northbound and the Southbound.
    const isMemberDatabase = this.database.id === 'cluster';
    // A node that reports being in no cluster has thereby answered that it has no replica. Its source is ignored,
    // because those values belong to a cluster that the node has left.
    const isUnjoined = node.state === 'running' && context.isUnjoined?.(node.name) === true;
    const source = isUnjoined ? undefined : this.#sources.get(node.name);
    const isHung = source !== undefined && this.#isSuspectedHung(source) && this.#getProblem(source) !== null;
    const serverAnswers = node.state === 'running' && source?.answers === true && !isHung;
    const isListedAsCentral = !isMemberDatabase && context.isCentral?.(node.name) === true;
    return buildRaftReplica({
      node: node.name,
      nodeState: node.state,
      disconnectedAddresses: node.disconnectedAddresses,
      answers: serverAnswers || isUnjoined,
      asking: !isUnjoined && this.asking(node.name),
      isSocketClosed: source?.absent ?? false,
      nodeAnswers: context.isNodeResponding(node.name),
      lastAnswerAt: source?.lastAnswerAt ?? null,
      serverRow: source?.row ?? null,
      clusterStatus: source?.status ?? null,
      // A node should have a server if it has a database file. Until that is known, `central` suffices; null is
      // unknown.
      isServerExpected: source?.files.hasDatabase ?? (isListedAsCentral ? true : null),
      impaired: source === undefined ? null : this.#diagnoseImpairment(node, source, serverAnswers),
      hasLeftCluster: source?.hasLeftCluster ?? false,
      memberRole: isMemberDatabase ? context.getMemberRole(node.name) : null,
      findNodeByAddress: (address) => context.findNodeByAddress(address),
    });
  }

  /** Diagnoses a running node's server. Returns null if nothing is wrong, or its files have not been read yet. */
  #diagnoseImpairment(node: WatchedNode, source: DatabaseSource, answers: boolean): RaftReplicaFacts['impaired'] {
    if (!source.files.settled || node.state !== 'running') return null;
    return diagnoseRaftImpairment({
      node: node.name,
      nodes: this.options.context.getNodes?.() ?? [],
      database: this.database,
      answers,
      leader: this.#leader?.node ?? null,
      status: source.status?.status ?? null,
      problemSeenByLeader: this.#getProblem(source),
      loggedError: source.files.error,
      isDiskFull: source.row?.model === 'clustered' && this.options.context.isDiskFull(node.name, this.database),
    });
  }

  #findLeaderWithFullDisk(): string | null {
    const node = this.#leader?.node;
    return node !== undefined && this.options.context.isDiskFull(node, this.database) ? node : null;
  }
}

/**
 * Lists the nodes whose server is in another cluster, or runs from a standalone file, such as a restored backup, while
 * the others form a cluster.
 */
function listForeignNodes(database: DatabaseView): readonly string[] {
  const hasCluster = database.replicas.some(({ votes }) => votes === true);
  const standalone = database.replicas.filter(({ answers, role }) => hasCluster && answers && role === 'standalone');
  const clustered = { ...database, replicas: database.replicas.filter((replica) => !standalone.includes(replica)) };
  return [...listForeignReplicas(clustered), ...standalone].map(({ node }) => node);
}
