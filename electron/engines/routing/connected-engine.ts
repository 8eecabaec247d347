import pLimit from 'p-limit';
import type { Engine } from '../engine.ts';
import type { Found } from '../found.ts';
import type { EngineWatch } from './engine-watch.ts';
import { accessThrough, forward } from './forward.ts';
import type { LabStore } from './lab-store.ts';
import type { EngineTarget } from '../target.ts';

const nothing: Found = { nodes: [], networks: [], missing: [] };

/** Nodes that are created, started, stopped or removed at once. With fifty, each call would miss its time limit. */
const nodesAtOnce = 10;

/** An engine in use. */
export class ConnectedEngine {
  /**
   * Stays valid when the connection is lost and made again, so a run that failed meanwhile can be retried. Without a
   * connection, calls throw `engine/unreachable` or `engine/denied`, `list` says so in `missing`, and `events` waits.
   */
  readonly engine: Engine;
  #last: Found;
  /** Until all of its labs are known, storing `last` would forget the others. */
  #isWhole: boolean;
  /** Names of its labs that do not count, because an engine before this one has labs with the same names. */
  hidden: readonly string[] = [];

  constructor(
    readonly watch: EngineWatch,
    private readonly kept: LabStore | null = null,
    last = nothing,
  ) {
    this.engine = this.#lastingEngine();
    this.#last = last;
    this.#isWhole = last !== nothing;
  }

  /** Also while the engine does not respond; null if it was never found. */
  get target(): Pick<EngineTarget, 'name' | 'title'> | null {
    return this.watch.found?.target ?? null;
  }

  get isReady(): boolean {
    return this.watch.current().state === 'ready';
  }

  /** What the engine had when it last responded. */
  get last(): Found {
    return this.#last;
  }

  /**
   * @param askedAt when the engine was asked, in milliseconds
   * @param isListing whether it was asked for all of its labs. Otherwise `found` is a change of `last`
   */
  keep(found: Found, askedAt: number, isListing = false): void {
    this.#last = found;
    this.#isWhole ||= isListing;
    // Snapshots of destroyed labs are also a reason to ask this engine next time.
    const hasSnapshots = async () => (await this.engine.snapshots.list()).length > 0;
    if (this.target !== null && this.#isWhole) this.kept?.write(this.target.name, found, askedAt, hasSnapshots);
  }

  /** The next process does not ask this engine. */
  forget(): void {
    if (this.target !== null) this.kept?.write(this.target.name, nothing, Date.now());
  }

  /** Whether both are ways to the same engine. */
  isSame({ watch, target }: ConnectedEngine): boolean {
    const identity = this.watch.found?.identity;
    if (target === null || this.target === null) return false;
    return target.name === this.target.name || (identity !== undefined && watch.found?.identity === identity);
  }

  #lastingEngine(): Engine {
    const { watch } = this;
    const now = () => watch.engine();
    const inTurn = pLimit(nodesAtOnce);
    return {
      get traits() {
        return now().traits;
      },
      health: () => watch.look(),
      list: async (lab) => (this.isReady ? now().list(lab) : { ...nothing, missing: [watch.current().message] }),
      look: async (id) => now().look(id),
      events: async (onEvent, onEnd, signal) => (await watch.whenReady(signal)).events(onEvent, onEnd, signal),
      ...accessThrough(now),
      images: forward(() => now().images),
      networks: forward(() => now().networks, {
        // The first part of every lab.
        create: async (spec, signal) => {
          if (this.target !== null) await this.kept?.expectLab(this.target.name);
          return now().networks.create(spec, signal);
        },
      }),
      nodes: forward(() => now().nodes, {
        create: (spec, signal) => inTurn(() => now().nodes.create(spec, signal)),
        start: (id, onCommand) => inTurn(() => now().nodes.start(id, onCommand)),
        stop: (id, graceSeconds) => inTurn(() => now().nodes.stop(id, graceSeconds)),
        remove: (id, options) => inTurn(() => now().nodes.remove(id, options)),
      }),
      links: forward(() => now().links),
      sidecars: forward(() => now().sidecars),
      volumes: forward(() => now().volumes),
      snapshots: forward(() => now().snapshots),
      close: () => void watch.close(),
    };
  }
}
