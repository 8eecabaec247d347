import { followingOf } from '../../../../../shared/verdict/activity.ts';
import type { DatabaseView, Replica } from '../../../../../shared/model/database.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import { quorumOf } from '../../../../../shared/verdict/quorum.ts';
import { Leaderless } from '../../../../core/observers/leaderless.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import { syncStatus } from '../ovsdb/appctl.ts';
import type { OvnDatabase } from '../ovsdb/database-server.ts';
import { NodeSources, type WatchedNode } from '../../../../core/observers/node-sources.ts';
import { FailedWrites } from '../raft/failed-writes.ts';
import { Behind, difference, type RowDifference } from './behind.ts';
import { syncImpairment, syncOutage } from './impairment.ts';
import { syncReplica } from './replica.ts';
import { SyncRows, type Rows } from './rows.ts';
import { calmPace, SyncSource } from './source.ts';
import { ovsdbSync } from '../../traits.ts';

export interface SyncWatchOptions {
  readonly sockets: (nodeId: string) => NodeSockets;
  readonly now: () => Millis;
  /** Node of the lab with that address; null for a virtual address. */
  readonly nodeAt: (address: string) => string | null;
  /** What promotes a copy, e.g. `Pacemaker`; absent if the user does. */
  readonly promotedBy?: string;
  readonly isDiskFull: (node: string, database: OvnDatabase) => boolean;
  readonly onChange: () => void;
  /** See `ObservedLab.confirmed`. */
  readonly onConfirm: () => void;
}

/**
 * Milliseconds between two questions to each server: while all is well, for `hurryFor` after a problem started, and
 * later.
 */
const pace = { calm: calmPace, news: 100, stalled: 500 };
const hurryFor = 30_000;
/** Milliseconds for which changes are collected, to compare them together. */
const comparePace = 150;
/** The same before the first comparison, because somebody may wait for it. */
const firstCompare = 10;

/**
 * One database over all nodes that is replicated by `--sync-from`: which copy is active, what each backup replicates,
 * and how far it is behind.
 */
export class SyncWatch {
  readonly #sources: NodeSources<SyncSource>;
  readonly #contents: NodeSources<SyncRows & { readonly asking: boolean }>;
  readonly #behind = new Map<string, { readonly over: Behind; rows: number | null; lagging: number }>();
  readonly #writes = new Map<string, FailedWrites>();
  readonly #leaderless = new Leaderless();
  #hasProblem = false;
  #pace: number = pace.calm;
  #stopHurry: () => void = () => {};
  #comparing = false;
  #stopCompare: () => void = () => {};
  #view: DatabaseView | null = null;
  #closed = false;

  constructor(
    readonly database: OvnDatabase,
    private readonly options: SyncWatchOptions,
  ) {
    const { sockets, now } = options;
    this.#sources = new NodeSources((node) => {
      const source: SyncSource = new SyncSource({
        sockets: sockets(node.id),
        node: node.name,
        database,
        now,
        onChange: (what) => {
          if (this.#sources.of(node.name) === source) this.#changed(what);
        },
      });
      return source;
    });
    this.#contents = new NodeSources((node) =>
      Object.assign(
        new SyncRows({
          sockets: sockets(node.id),
          node: node.name,
          database,
          now,
          onChange: () => this.#compareSoon(this.measured ? comparePace : firstCompare),
        }),
        { asking: false },
      ),
    );
  }

  get sources(): readonly SyncSource[] {
    return this.#sources.all;
  }

  /**
   * The servers whose rows may be shown. A backup that cannot write calls itself active, but its rows are out of date.
   */
  get readable(): readonly SyncSource[] {
    const active = this.view().replicas.filter(({ answers, leads }) => answers && leads === true);
    const stuck = active.filter(({ impaired }) => impaired !== undefined).map(({ node }) => node);
    return stuck.length === active.length ? this.sources : this.sources.filter(({ node }) => !stuck.includes(node));
  }

  nodes(nodes: readonly WatchedNode[]): void {
    this.#sources.set(nodes);
    this.#contents.set(nodes);
    for (const id of this.#writes.keys()) if (!nodes.some((node) => node.id === id)) this.#writes.delete(id);
    this.#changed('role');
    for (const source of this.sources) void source.ask();
  }

  view(): DatabaseView {
    this.#view ??= this.#build();
    return this.#view;
  }

  asking(node: string): boolean {
    return this.#sources.asking(node);
  }

  /** Other sources changed. */
  refresh(): void {
    this.#view = null;
  }

  /** Every backup that follows its source was compared with it at least once. */
  get measured(): boolean {
    return this.view().replicas.every(
      (replica) => followingOf(replica, this.view())?.state !== 'follows' || replica.sync?.behind !== null,
    );
  }

  /** How the copy on one node differs from the copy on another; null while one of them is unknown. */
  difference(source: string, copy: string): RowDifference | null {
    const [a, b] = [this.#rows(source), this.#rows(copy)];
    return a === null || b === null ? null : difference(a, b);
  }

  close(): void {
    this.#closed = true;
    this.#stopHurry();
    this.#stopCompare();
    this.#sources.close();
    this.#contents.close();
  }

  #rows(node: string): Rows | null {
    return this.#contents.of(node)?.rows ?? null;
  }

  #changed(what: 'role' | 'facts' | 'same'): void {
    if (this.#closed) return;
    this.#view = null;
    this.#checkWrites();
    if (what === 'role') {
      this.#adjustPace();
      this.#compareSoon(0);
      // If one server has a new role, others may have one too.
      for (const source of this.sources) void source.ask();
    }
    if (what === 'same' && !this.#hasProblem) this.options.onConfirm();
    else this.options.onChange();
  }

  /** All servers are asked often while there is a problem. */
  #adjustPace(): void {
    const quorum = quorumOf(this.view());
    const before = this.#leaderless.since;
    this.#leaderless.see(quorum.leaders.length > 0, this.options.now());
    if (before !== this.#leaderless.since) this.#view = null;
    const view = this.view();
    const follows = (replica: Replica) => ['follows', 'behind', undefined].includes(followingOf(replica, view)?.state);
    const hasProblem = quorum.state === 'no-leader' || quorum.state === 'split' || !view.replicas.every(follows);
    if (hasProblem === this.#hasProblem) {
      this.#setPace(this.#pace);
      return;
    }
    this.#hasProblem = hasProblem;
    this.#stopHurry();
    this.#setPace(hasProblem ? pace.news : pace.calm);
    if (hasProblem) this.#stopHurry = nodeTimers.after(hurryFor, () => this.#setPace(pace.stalled));
  }

  #setPace(ms: number): void {
    this.#pace = ms;
    for (const source of this.sources) source.setPace(ms);
  }

  #compareSoon(ms: number): void {
    if (this.#comparing || this.#closed) return;
    this.#comparing = true;
    this.#stopCompare = nodeTimers.after(ms, () => {
      this.#comparing = false;
      this.#compare();
    });
  }

  /**
   * Measures how far each backup is behind its source, or behind the only active copy if the source is a virtual
   * address.
   */
  #compare(): void {
    const { replicas } = this.view();
    const { leader } = quorumOf(this.view());
    let changed = false;
    let young = false;
    for (const { node, sync } of replicas) {
      const measure = this.#behind.get(node) ?? { over: new Behind(), rows: null, lagging: 0 };
      this.#behind.set(node, measure);
      const from = sync === undefined ? null : (sync.node ?? leader);
      const [source, copy] = [from === null ? null : this.#rows(from), this.#rows(node)];
      const found =
        source === null || copy === null || sync === undefined
          ? { rows: null, lagging: 0, young: false }
          : measure.over.of(source, copy, sync.exclude, this.options.now());
      changed ||= found.rows !== measure.rows || found.lagging !== measure.lagging;
      young ||= found.young;
      measure.rows = found.rows;
      measure.lagging = found.lagging;
    }
    if (young) this.#compareSoon(comparePace);
    if (changed) this.#changed('facts');
  }

  /** Only active servers write on behalf of clients. A backup that cannot write calls itself active, too. */
  #checkWrites(): void {
    for (const { id, name, state } of this.#sources.nodes) {
      const { status, answers } = this.#sources.of(name) ?? {};
      if (state !== 'running' || answers !== true || status?.state !== 'active') continue;
      const { sockets, now } = this.options;
      const writes =
        this.#writes.get(id) ?? new FailedWrites(sockets(id), name, this.database, now, () => this.#changed('role'));
      this.#writes.set(id, writes);
      writes.look();
    }
  }

  #build(): DatabaseView {
    const { id, title, short, ports } = this.database;
    const { nodeAt, promotedBy } = this.options;
    const replicas = this.#sources.nodes.map((node) => {
      const measure = this.#behind.get(node.name);
      const replica = syncReplica({
        node,
        source: this.#sources.of(node.name) ?? null,
        asking: this.asking(node.name),
        behind: measure?.rows ?? null,
        nodeAt,
      });
      const failedWrite = this.#writes.get(node.id)?.reason ?? null;
      const impaired = syncImpairment(replica, {
        short,
        lagging: measure?.lagging ?? 0,
        failedWrite,
        isDiskFull: this.options.isDiskFull(node.name, this.database),
      });
      return impaired === null || !replica.answers ? replica : { ...replica, impaired };
    });
    const outage = syncOutage(replicas, this.options.now());
    return {
      id,
      title,
      short,
      ...ovsdbSync,
      ...(ports === undefined ? {} : { ports }),
      electionTimer: null,
      linkCommands: { standby: syncStatus(this.database) },
      ...(promotedBy === undefined ? {} : { promotedBy }),
      replicas,
      ...(outage === null ? {} : { outage }),
      ...(this.#leaderless.since === null ? {} : { leaderlessSince: this.#leaderless.since }),
    };
  }
}
