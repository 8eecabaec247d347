import pLimit from 'p-limit';
import type { Engine } from '../engine.ts';
import type { FoundResources } from '../found-resources.ts';
import type { EngineWatch } from './engine-watch.ts';
import { createRoutedNodeAccess, createForwardingProxy } from './forward.ts';
import type { LabStore } from './lab-store.ts';
import type { EngineTarget } from '../target.ts';

const emptyListing: FoundResources = { nodes: [], networks: [], listingErrors: [] };

/**
 * How many nodes are created, started, stopped or removed concurrently. With fifty at once, every call would time out.
 */
const maxConcurrentNodeCalls = 10;

/**
 * One engine that is in use. It combines the `EngineWatch` that maintains the connection with the engine's last known
 * listing: the nodes and networks of its labs. The listing is also stored on disk (`labStore`), so that later processes
 * know which engines to query.
 */
export class ConnectedEngine {
  /**
   * A proxy that stays valid across reconnections, so that a run that failed during an outage can be retried. Without a
   * connection, most calls throw `engine/unreachable` or `engine/denied`. The exceptions are `list`, which returns the
   * error in its result, and `events`, which waits for a connection.
   */
  readonly engine: Engine;
  #lastListing: FoundResources;
  /**
   * Whether `lastListing` covers all of the engine's labs. A partial listing is not stored, because that would drop the
   * other labs.
   */
  #coversAllLabs: boolean;
  /**
   * The names of this engine's labs that are hidden because an engine of higher priority has labs with the same names.
   */
  hiddenLabs: readonly string[] = [];

  constructor(
    readonly watch: EngineWatch,
    private readonly labStore: LabStore | null = null,
    storedListing = emptyListing,
  ) {
    this.engine = this.#createReconnectingProxy();
    this.#lastListing = storedListing;
    this.#coversAllLabs = storedListing !== emptyListing;
  }

  /** The engine's target, even while the engine is unresponsive; null if it was never found. */
  get target(): Pick<EngineTarget, 'name' | 'title'> | null {
    return this.watch.lastDetected?.target ?? null;
  }

  get isReady(): boolean {
    return this.watch.getHealth().state === 'ready';
  }

  /** The nodes and networks that the engine had when it last responded. */
  get lastListing(): FoundResources {
    return this.#lastListing;
  }

  /**
   * Updates the last known listing, and stores it on disk for later processes.
   * @param requestedAt when the engine was queried
   * @param isFullListing false if only some labs were queried, and the rest of `listing` comes from `lastListing`
   */
  updateListing(listing: FoundResources, requestedAt: number, isFullListing = false): void {
    this.#lastListing = listing;
    this.#coversAllLabs ||= isFullListing;
    // The store checks this because an engine without labs must still be queried if it has snapshots.
    const hasSnapshots = async () => (await this.engine.snapshots.list()).length > 0;
    if (this.target !== null && this.#coversAllLabs)
      this.labStore?.write(this.target.name, listing, requestedAt, hasSnapshots);
  }

  /** Clears the stored listing, so that the next process does not query this engine. */
  clearStoredListing(): void {
    if (this.target !== null) this.labStore?.write(this.target.name, emptyListing, Date.now());
  }

  /** Checks whether both connections lead to the same engine. */
  isSameEngine({ watch, target }: ConnectedEngine): boolean {
    const identity = this.watch.lastDetected?.identity;
    if (target === null || this.target === null) return false;
    return target.name === this.target.name || (identity !== undefined && watch.lastDetected?.identity === identity);
  }

  #createReconnectingProxy(): Engine {
    const { watch } = this;
    const currentEngine = () => watch.requireEngine();
    const limitConcurrency = pLimit(maxConcurrentNodeCalls);
    return {
      get traits() {
        return currentEngine().traits;
      },
      get preflight() {
        return currentEngine().preflight;
      },
      health: () => watch.check(),
      list: async (lab) =>
        this.isReady ? currentEngine().list(lab) : { ...emptyListing, listingErrors: [watch.getHealth().message] },
      inspectNode: async (id) => currentEngine().inspectNode(id),
      events: async (onEvent, onEnd, signal) => (await watch.whenReady(signal)).events(onEvent, onEnd, signal),
      ...createRoutedNodeAccess(currentEngine),
      images: createForwardingProxy(() => currentEngine().images),
      networks: createForwardingProxy(() => currentEngine().networks, {
        // Every lab begins with a network. So tell the store now that this engine is about to have a lab.
        create: async (spec, signal) => {
          if (this.target !== null) await this.labStore?.expectLab(this.target.name);
          return currentEngine().networks.create(spec, signal);
        },
      }),
      nodes: createForwardingProxy(() => currentEngine().nodes, {
        create: (spec, signal) => limitConcurrency(() => currentEngine().nodes.create(spec, signal)),
        start: (id, onCommand) => limitConcurrency(() => currentEngine().nodes.start(id, onCommand)),
        stop: (id, graceSeconds) => limitConcurrency(() => currentEngine().nodes.stop(id, graceSeconds)),
        remove: (id, options) => limitConcurrency(() => currentEngine().nodes.remove(id, options)),
      }),
      links: createForwardingProxy(() => currentEngine().links),
      sidecars: createForwardingProxy(() => currentEngine().sidecars),
      clients: createForwardingProxy(() => currentEngine().clients),
      volumes: createForwardingProxy(() => currentEngine().volumes),
      snapshots: createForwardingProxy(() => currentEngine().snapshots),
      close: () => void watch.close(),
    };
  }
}
