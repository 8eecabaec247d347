import { getReplicationStatus } from '../../../../../shared/verdict/activity.ts';
import type { DatabaseView, Replica } from '../../../../../shared/model/database.ts';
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
import { buildSyncReplica } from './replica.ts';
import { SyncRows, type OvsdbRowDigests } from './rows.ts';
import { syncPollIntervalMs, SyncSource } from './source.ts';
import { ovsdbSync } from '../../traits.ts';

export interface SyncWatchOptions {
  readonly sockets: (nodeId: string) => NodeSockets;
  readonly now: () => Millis;
  /** Returns the lab's node with this address, or null for a virtual address. */
  readonly nodeAt: (address: string) => string | null;
  /** The failover manager that promotes a backup, e.g. `Pacemaker`. Omitted if the user does it. */
  readonly promotedBy?: string;
  readonly isDiskFull: (node: string, database: ObservedOvnDatabase) => boolean;
  readonly onChange: () => void;
  /** Called when a poll has only confirmed the previous state (see `ObservedLab.confirmed`). */
  readonly onConfirm: () => void;
}

/**
 * The interval between two polls of each server. `healthy`: while there is no problem. `newProblem`: during the first
 * `fastPollingDurationMs` of a problem. `stalled`: once the problem is older than that.
 */
const pollIntervalMs = { healthy: syncPollIntervalMs, newProblem: 100, stalled: 500 };
const fastPollingDurationMs = 30_000;
/** How long changes of rows are collected, to compare them together. */
const compareDelayMs = 150;
/** The shorter delay before the first comparison, for which a caller may be waiting. */
const firstCompareDelayMs = 10;

/**
 * Observes one active-backup database (replicated by `--sync-from`) across all nodes: which server is active, what each
 * backup replicates, and how far it is behind. Each node has a `SyncSource`, which polls the server's role, and a
 * `SyncRows`, which keeps hashes of its rows. The lag of a backup is measured by comparing those hashes. The logs of
 * active servers are searched for failed writes.
 */
export class SyncWatch {
  readonly #sources: NodeSources<SyncSource>;
  readonly #rowSources: NodeSources<SyncRows & { readonly asking: boolean }>;
  /** For each backup: by how many `rows` it is behind, and how many of these have been `lagging` for too long. */
  readonly #lagByNode = new Map<string, { readonly meter: RowLagMeter; rows: number | null; lagging: number }>();
  readonly #failedWrites = new Map<string, FailedWriteDetector>();
  readonly #leaderless = new LeaderlessTimer();
  #hasProblem = false;
  #pollIntervalMs: number = pollIntervalMs.healthy;
  #cancelSlowdown: () => void = () => {};
  #isCompareScheduled = false;
  #stopCompare: () => void = () => {};
  #view: DatabaseView | null = null;
  #closed = false;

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
          if (this.#sources.get(node.name) === source) this.#changed(change);
        },
      });
      return source;
    });
    this.#rowSources = new NodeSources((node) =>
      // `NodeSources` requires the field `asking`. No caller waits for the first rows through that field, so it is
      // always false.
      Object.assign(
        new SyncRows({
          sockets: sockets(node.id),
          node: node.name,
          database,
          now,
          onChange: () => this.#compareSoon(this.measured ? compareDelayMs : firstCompareDelayMs),
        }),
        { asking: false },
      ),
    );
  }

  get sources(): readonly SyncSource[] {
    return this.#sources.all;
  }

  /**
   * The sources whose rows may be shown. Impaired active servers are left out if a healthy active server exists: a
   * backup that cannot write reports itself as active, but its rows are stale.
   */
  get readable(): readonly SyncSource[] {
    const active = this.view().replicas.filter(({ answers, leads }) => answers && leads === true);
    const impairedNodes = active.filter(({ impaired }) => impaired !== undefined).map(({ node }) => node);
    return impairedNodes.length === active.length
      ? this.sources
      : this.sources.filter(({ node }) => !impairedNodes.includes(node));
  }

  /** Sets the nodes whose servers are observed. */
  nodes(nodes: readonly WatchedNode[]): void {
    this.#sources.set(nodes);
    this.#rowSources.set(nodes);
    for (const id of this.#failedWrites.keys())
      if (!nodes.some((node) => node.id === id)) this.#failedWrites.delete(id);
    this.#changed('role');
    for (const source of this.sources) void source.poll();
  }

  view(): DatabaseView {
    this.#view ??= this.#build();
    return this.#view;
  }

  asking(node: string): boolean {
    return this.#sources.asking(node);
  }

  /**
   * Discards the cached view. Call it when something that this class does not poll has changed, such as `isDiskFull`.
   */
  refresh(): void {
    this.#view = null;
  }

  /** Whether every backup that follows its source has been compared with it at least once. */
  get measured(): boolean {
    return this.view().replicas.every(
      (replica) => getReplicationStatus(replica, this.view())?.state !== 'follows' || replica.sync?.behind !== null,
    );
  }

  /** Returns how the replica on one node differs from that on another, or null while the rows of either are unknown. */
  difference(source: string, replica: string): RowDifference | null {
    const [a, b] = [this.#rows(source), this.#rows(replica)];
    return a === null || b === null ? null : diffOvsdbRows(a, b);
  }

  close(): void {
    this.#closed = true;
    this.#cancelSlowdown();
    this.#stopCompare();
    this.#sources.close();
    this.#rowSources.close();
  }

  #rows(node: string): OvsdbRowDigests | null {
    return this.#rowSources.get(node)?.rows ?? null;
  }

  /**
   * Discards the cached view, and notifies the observer.
   * @param change `role`: a server's role or availability has changed. `facts`: a backup's lag has changed. `same`: a
   *   poll shows nothing new
   */
  #changed(change: 'role' | 'facts' | 'same'): void {
    if (this.#closed) return;
    this.#view = null;
    this.#checkWrites();
    if (change === 'role') {
      this.#adjustPollInterval();
      this.#compareSoon(0);
      // If one server has a new role, others may have one too.
      for (const source of this.sources) void source.poll();
    }
    if (change === 'same' && !this.#hasProblem) this.options.onConfirm();
    else this.options.onChange();
  }

  /** Adapts the poll interval: all servers are polled frequently while there is a problem. */
  #adjustPollInterval(): void {
    const quorum = getQuorum(this.view());
    const previousLeaderlessSince = this.#leaderless.since;
    this.#leaderless.record(quorum.leaders.length > 0, this.options.now());
    if (previousLeaderlessSince !== this.#leaderless.since) this.#view = null;
    const view = this.view();
    // A replica without a replication status, such as the active one, has no problem either.
    const isReplicationFine = (replica: Replica) =>
      ['follows', 'behind', undefined].includes(getReplicationStatus(replica, view)?.state);
    const hasProblem =
      quorum.state === 'no-leader' || quorum.state === 'split' || !view.replicas.every(isReplicationFine);
    if (hasProblem === this.#hasProblem) {
      this.#setPollInterval(this.#pollIntervalMs);
      return;
    }
    this.#hasProblem = hasProblem;
    this.#cancelSlowdown();
    this.#setPollInterval(hasProblem ? pollIntervalMs.newProblem : pollIntervalMs.healthy);
    if (hasProblem)
      this.#cancelSlowdown = nodeTimers.after(fastPollingDurationMs, () =>
        this.#setPollInterval(pollIntervalMs.stalled),
      );
  }

  #setPollInterval(ms: number): void {
    this.#pollIntervalMs = ms;
    for (const source of this.sources) source.setPollInterval(ms);
  }

  /** Schedules a comparison of the rows, unless one is already scheduled. */
  #compareSoon(ms: number): void {
    if (this.#isCompareScheduled || this.#closed) return;
    this.#isCompareScheduled = true;
    this.#stopCompare = nodeTimers.after(ms, () => {
      this.#isCompareScheduled = false;
      this.#compare();
    });
  }

  /**
   * Measures how far each backup is behind its source, or behind the only active server if the source is a virtual
   * address.
   */
  #compare(): void {
    const { replicas } = this.view();
    const { leader } = getQuorum(this.view());
    let changed = false;
    let needsRecheck = false;
    for (const { node, sync } of replicas) {
      const lagState = this.#lagByNode.get(node) ?? { meter: new RowLagMeter(), rows: null, lagging: 0 };
      this.#lagByNode.set(node, lagState);
      const sourceNode = sync === undefined ? null : (sync.node ?? leader);
      const sourceRows = sourceNode === null ? null : this.#rows(sourceNode);
      const replicaRows = this.#rows(node);
      const lag =
        sourceRows === null || replicaRows === null || sync === undefined
          ? { rows: null, lagging: 0, young: false }
          : lagState.meter.measure(sourceRows, replicaRows, sync.exclude, this.options.now());
      changed ||= lag.rows !== lagState.rows || lag.lagging !== lagState.lagging;
      // `young` means that some rows have only just begun to differ.
      needsRecheck ||= lag.young;
      lagState.rows = lag.rows;
      lagState.lagging = lag.lagging;
    }
    if (needsRecheck) this.#compareSoon(compareDelayMs);
    if (changed) this.#changed('facts');
  }

  /**
   * Searches the logs of the servers that report themselves as active for failed writes. Only an active server writes
   * on behalf of clients. A backup that cannot write is covered too, because it also reports itself as active.
   */
  #checkWrites(): void {
    for (const { id, name, state } of this.#sources.nodes) {
      const { status, answers } = this.#sources.get(name) ?? {};
      if (state !== 'running' || answers !== true || status?.state !== 'active') continue;
      const { sockets, now } = this.options;
      const detector =
        this.#failedWrites.get(id) ??
        new FailedWriteDetector(sockets(id), name, this.database, now, () => this.#changed('role'));
      this.#failedWrites.set(id, detector);
      detector.refresh();
    }
  }

  /**
   * Builds the view: one replica per node with its lag and impairment, and the outage if the active server is unusable.
   */
  #build(): DatabaseView {
    const { id, title, short, ports } = this.database;
    const { nodeAt, promotedBy } = this.options;
    const replicas = this.#sources.nodes.map((node) => {
      const lagState = this.#lagByNode.get(node.name);
      const replica = buildSyncReplica({
        node,
        source: this.#sources.get(node.name) ?? null,
        asking: this.asking(node.name),
        behind: lagState?.rows ?? null,
        nodeAt,
      });
      const failedWrite = this.#failedWrites.get(node.id)?.reason ?? null;
      const impaired = diagnoseSyncImpairment(replica, {
        short,
        lagging: lagState?.lagging ?? 0,
        failedWrite,
        isDiskFull: this.options.isDiskFull(node.name, this.database),
      });
      return impaired === null || !replica.answers ? replica : { ...replica, impaired };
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
      ...(promotedBy === undefined ? {} : { promotedBy }),
      replicas,
      ...(outage === null ? {} : { outage }),
      ...(this.#leaderless.since === null ? {} : { leaderlessSince: this.#leaderless.since }),
    };
  }
}
