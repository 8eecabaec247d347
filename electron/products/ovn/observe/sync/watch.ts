import { getReplicationStatus } from '../../../../../shared/verdict/activity.ts';
import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { Replica } from '../../../../../shared/model/replica.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import { LeaderlessTimer } from '../../../../core/observers/leaderless.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import { formatSyncStatusCommand } from '../ovsdb/appctl.ts';
import type { ObservedOvnDatabase } from '../ovsdb/database-server.ts';
import { NodeSources, type WatchedNode } from '../../../../core/observers/node-sources.ts';
import { FailedWriteDetector } from '../raft/failed-writes.ts';
import { RowLagMeter, diffOvsdbRows, type RowDifference } from './row-lag.ts';
import { diagnoseSyncImpairment, diagnoseSyncOutage } from './impairment.ts';
import { diagnoseStartFailure } from '../ovsdb/start-failure.ts';
import { buildSyncReplica } from './replica.ts';
import { SyncRows, type OvsdbRowDigests } from './rows.ts';
import { syncPollIntervalMs, SyncSource } from './source.ts';
import { ovsdbSync } from '../../traits.ts';

export interface SyncWatchOptions {
  readonly sockets: (nodeId: string) => NodeSockets;
  readonly now: () => Millis;
  /** Returns the lab's node with this address, or null for a virtual address. */
  readonly findNodeByAddress: (address: string) => string | null;
  /** The failover manager that promotes a backup, e.g. `Pacemaker`. Omitted if the user does it. */
  readonly failoverManager?: string;
  readonly isDiskFull: (node: string, database: ObservedOvnDatabase) => boolean;
  readonly onChange: () => void;
  /** Called when a poll has shown no change. */
  readonly onUnchanged: () => void;
}

/** The interval between two polls of each server. A problem counts as new for `fastPollingDurationMs`. */
const pollIntervalMs = { healthy: syncPollIntervalMs, newProblem: 100, oldProblem: 500 };
const fastPollingDurationMs = 30_000;
/** How long changes of rows are collected, to compare them together. */
const compareDelayMs = 150;
/** The shorter delay before the first comparison, for which a caller may be waiting. */
const firstCompareDelayMs = 10;

const unknownLag = { rowsBehind: null, overdueRows: 0, surplusRows: 0, hasRecentDifferences: false };

/** Whether a backup does not replicate. One that is merely behind still does, and the active server need not. */
const hasBrokenReplication = (view: DatabaseView): boolean =>
  view.replicas.some((replica) => {
    const state = getReplicationStatus(replica, view)?.state;
    return state !== undefined && state !== 'follows' && state !== 'behind';
  });

/**
 * Observes one active-backup database (replicated by `--sync-from`) across all nodes: which server is active, which
 * upstream server each backup replicates from, and how far it is behind.
 * Each node has a `SyncSource`, which polls the server's role, and a `SyncRows`, which maintains hashes of its rows.
 * The lag of a backup is measured by comparing those hashes. The logs of active servers are searched for failed writes.
 */
export class SyncWatch {
  readonly #sources: NodeSources<SyncSource>;
  readonly #rowSources: NodeSources<SyncRows & { readonly asking: boolean }>;
  /**
   * The lag of each node's replica. `rowsBehind` counts the rows that differ from the upstream server's, and is null
   * unless the replica is a backup that could be compared. `overdueRows` counts those that have differed for so long
   * that the backup is impaired.
   */
  readonly #lagByNode = new Map<
    string,
    { readonly meter: RowLagMeter; rowsBehind: number | null; overdueRows: number; surplusRows: number }
  >();
  readonly #failedWriteDetectors = new Map<string, FailedWriteDetector>();
  readonly #leaderlessTimer = new LeaderlessTimer();
  #hasProblem = false;
  #pollIntervalMs: number = pollIntervalMs.healthy;
  #cancelSlowdown: () => void = () => {};
  #isCompareScheduled = false;
  #cancelComparison: () => void = () => {};
  #view: DatabaseView | null = null;
  #isClosed = false;

  constructor(
    readonly database: ObservedOvnDatabase,
    private readonly options: SyncWatchOptions,
  ) {
    const { sockets, now } = options;
    this.#sources = new NodeSources((node) => {
      const source: SyncSource = new SyncSource({
        sockets: sockets(node.id),
        node: node.name,
        database,
        now,
        onChange: (change) => {
          if (this.#sources.get(node.name) === source) this.#handleChange(change);
        },
      });
      return source;
    });
    this.#rowSources = new NodeSources((node) =>
      // `NodeSources` requires the field `asking`, so that callers can wait for a source's first response. Here they
      // use `areAllBackupsCompared` instead, so it is always false.
      Object.assign(
        new SyncRows({
          sockets: sockets(node.id),
          node: node.name,
          database,
          now,
          onChange: () => this.#scheduleComparison(this.areAllBackupsCompared ? compareDelayMs : firstCompareDelayMs),
        }),
        { asking: false },
      ),
    );
  }

  get sources(): readonly SyncSource[] {
    return this.#sources.all;
  }

  /**
   * The sources whose rows may be shown. Impaired active servers are left out if a healthy active server exists,
   * because a backup that cannot write reports itself as active, and its rows are stale.
   */
  get readableSources(): readonly SyncSource[] {
    const activeReplicas = this.getView().replicas.filter(({ answers, leads }) => answers && leads === true);
    const impairedNodes = activeReplicas.filter(({ impaired }) => impaired !== undefined).map(({ node }) => node);
    const hasHealthyActive = impairedNodes.length !== activeReplicas.length;
    return hasHealthyActive ? this.sources.filter(({ node }) => !impairedNodes.includes(node)) : this.sources;
  }

  /** Sets the nodes whose servers are observed. */
  setNodes(nodes: readonly WatchedNode[]): void {
    this.#sources.syncWithNodes(nodes);
    this.#rowSources.syncWithNodes(nodes);
    for (const id of this.#failedWriteDetectors.keys())
      if (!nodes.some((node) => node.id === id)) this.#failedWriteDetectors.delete(id);
    this.#handleChange('role');
    for (const source of this.sources) void source.poll();
  }

  getView(): DatabaseView {
    this.#view ??= this.#buildView();
    return this.#view;
  }

  asking(node: string): boolean {
    return this.#sources.isAwaitingFirstResponse(node);
  }

  /**
   * Discards the cached view. Call it when something that this class does not poll has changed, such as `isDiskFull`.
   */
  invalidateView(): void {
    this.#view = null;
  }

  /** Whether every backup that follows its upstream server has been compared with it at least once. */
  get areAllBackupsCompared(): boolean {
    // `sync.behind` is the backup's lag in rows, which is null until the first comparison.
    const awaitsComparison = (replica: Replica) =>
      getReplicationStatus(replica, this.getView())?.state === 'follows' && replica.sync?.behind === null;
    return !this.getView().replicas.some(awaitsComparison);
  }

  /**
   * Returns how the replica on `replicaNode` differs from that on `upstreamNode`, or null while the rows of either are
   * unknown.
   */
  getRowDifference(upstreamNode: string, replicaNode: string): RowDifference | null {
    const upstreamRows = this.#getRows(upstreamNode);
    const replicaRows = this.#getRows(replicaNode);
    return upstreamRows === null || replicaRows === null ? null : diffOvsdbRows(upstreamRows, replicaRows);
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelSlowdown();
    this.#cancelComparison();
    this.#sources.close();
    this.#rowSources.close();
  }

  #getRows(node: string): OvsdbRowDigests | null {
    return this.#rowSources.get(node)?.rows ?? null;
  }

  /**
   * Discards the cached view, and notifies the observer.
   * @param change `role`: a server's role or availability has changed. `facts`: a backup's lag has changed. `same`: a
   *   poll shows nothing new
   */
  #handleChange(change: 'role' | 'facts' | 'same'): void {
    if (this.#isClosed) return;
    this.#view = null;
    this.#detectFailedWrites();
    if (change === 'role') {
      this.#adjustPollInterval();
      this.#scheduleComparison(0);
      // If one server has a new role, others may have one too.
      for (const source of this.sources) void source.poll();
    }
    if (change === 'same' && !this.#hasProblem) this.options.onUnchanged();
    else this.options.onChange();
  }

  /**
   * Records whether there is an active server, and adapts the poll interval: all servers are polled frequently while
   * there is a problem.
   */
  #adjustPollInterval(): void {
    const quorum = getQuorum(this.getView());
    const previousLeaderlessSince = this.#leaderlessTimer.since;
    this.#leaderlessTimer.record(quorum.leaders.length > 0, this.options.now());
    if (previousLeaderlessSince !== this.#leaderlessTimer.since) this.#view = null;
    const hasProblem = quorum.state === 'no-leader' || quorum.state === 'split' || hasBrokenReplication(this.getView());
    if (hasProblem === this.#hasProblem) {
      // Apply the current interval to sources that are new.
      this.#setPollInterval(this.#pollIntervalMs);
      return;
    }
    this.#hasProblem = hasProblem;
    this.#cancelSlowdown();
    this.#setPollInterval(hasProblem ? pollIntervalMs.newProblem : pollIntervalMs.healthy);
    if (hasProblem)
      this.#cancelSlowdown = nodeTimers.after(fastPollingDurationMs, () =>
        this.#setPollInterval(pollIntervalMs.oldProblem),
      );
  }

  #setPollInterval(ms: number): void {
    this.#pollIntervalMs = ms;
    for (const source of this.sources) source.setPollInterval(ms);
  }

  /** Schedules a comparison of the rows, unless one is already scheduled. */
  #scheduleComparison(ms: number): void {
    if (this.#isCompareScheduled || this.#isClosed) return;
    this.#isCompareScheduled = true;
    this.#cancelComparison = nodeTimers.after(ms, () => {
      this.#isCompareScheduled = false;
      this.#measureLags();
    });
  }

  /** Measures how far each backup is behind its upstream server, and reports a change if any lag has changed. */
  #measureLags(): void {
    const { replicas } = this.getView();
    const { leader } = getQuorum(this.getView());
    let hasLagChanged = false;
    let needsRecheck = false;
    for (const replica of replicas) {
      const lagState = this.#lagByNode.get(replica.node) ?? {
        meter: new RowLagMeter(),
        rowsBehind: null,
        overdueRows: 0,
        surplusRows: 0,
      };
      this.#lagByNode.set(replica.node, lagState);
      const lag = this.#measureLag(replica, leader, lagState.meter) ?? unknownLag;
      hasLagChanged ||= lag.rowsBehind !== lagState.rowsBehind || lag.overdueRows !== lagState.overdueRows;
      // Rows that have only just begun to differ may become overdue without any further event, so compare again.
      needsRecheck ||= lag.hasRecentDifferences;
      lagState.rowsBehind = lag.rowsBehind;
      lagState.overdueRows = lag.overdueRows;
      lagState.surplusRows = lag.surplusRows;
    }
    if (needsRecheck) this.#scheduleComparison(compareDelayMs);
    if (hasLagChanged) this.#handleChange('facts');
  }

  /** Compares a backup with its upstream server. Returns null for any other replica, or while rows are unknown. */
  #measureLag(
    { node, sync }: Replica,
    activeNode: string | null,
    meter: RowLagMeter,
  ): ReturnType<RowLagMeter['measure']> | null {
    // `sync` describes what a backup replicates: from which node, and without which tables.
    if (sync === undefined) return null;
    // It names no node if the backup replicates from a virtual address, which leads to the active server.
    const upstreamNode = sync.node ?? activeNode;
    const upstreamRows = upstreamNode === null ? null : this.#getRows(upstreamNode);
    const replicaRows = this.#getRows(node);
    if (upstreamRows === null || replicaRows === null) return null;
    return meter.measure(upstreamRows, replicaRows, sync.exclude, this.options.now());
  }

  /**
   * Searches the logs of the servers that report themselves as active for failed writes. Only an active server writes
   * on behalf of clients. A backup that cannot write is covered too, because it also reports itself as active.
   */
  #detectFailedWrites(): void {
    for (const { id, name, state } of this.#sources.nodes) {
      const { status, answers } = this.#sources.get(name) ?? {};
      if (state !== 'running' || answers !== true || status?.state !== 'active') continue;
      const { sockets, now } = this.options;
      const detector =
        this.#failedWriteDetectors.get(id) ??
        new FailedWriteDetector(sockets(id), name, this.database, now, () => this.#handleChange('role'));
      this.#failedWriteDetectors.set(id, detector);
      detector.refresh();
    }
  }

  /**
   * Builds the view: one replica per node with its lag and impairment, and the outage if the active server is unusable.
   */
  #buildView(): DatabaseView {
    const { id, title, short, ports } = this.database;
    const { findNodeByAddress, failoverManager } = this.options;
    const observedReplicas = this.#sources.nodes.map((node) => {
      const lagState = this.#lagByNode.get(node.name);
      const replica = buildSyncReplica({
        node,
        server: this.#sources.get(node.name) ?? null,
        asking: this.asking(node.name),
        rowsBehind: lagState?.rowsBehind ?? null,
        findNodeByAddress,
      });
      const failedWrite = this.#failedWriteDetectors.get(node.id)?.reason ?? null;
      const impaired = diagnoseSyncImpairment(replica, {
        databaseName: short,
        laggingRows: lagState?.overdueRows ?? 0,
        surplusRows: lagState?.surplusRows ?? 0,
        failedWrite,
        isDiskFull: this.options.isDiskFull(node.name, this.database),
      });
      return impaired === null || !replica.answers ? replica : { ...replica, impaired };
    });
    // Only a backup can be replaced: it gets its rows from the active server.
    const hasActiveServer = observedReplicas.some(({ answers, leads }) => answers && leads === true);
    const replicas = observedReplicas.map((replica) => {
      const error = hasActiveServer && replica.kind === 'stopped' ? this.#sources.get(replica.node)?.startError : null;
      return error == null ? replica : { ...replica, impaired: diagnoseStartFailure(replica.node, short, error) };
    });
    const outage = diagnoseSyncOutage(replicas, this.options.now());
    return {
      id,
      title,
      short,
      ...ovsdbSync,
      ...(ports === undefined ? {} : { ports }),
      electionTimer: null,
      linkCommands: { standby: formatSyncStatusCommand(this.database) },
      ...(failoverManager === undefined ? {} : { promotedBy: failoverManager }),
      replicas,
      ...(outage === null ? {} : { outage }),
      ...(this.#leaderlessTimer.since === null ? {} : { leaderlessSince: this.#leaderlessTimer.since }),
    };
  }
}
