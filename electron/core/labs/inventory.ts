import { compareNames } from '../../../shared/text/name-order.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabListing } from '../../engines/engine.ts';
import type { EngineEvent, Found, FoundNode } from '../../engines/found.ts';
import { NewestAnswers } from './newest-answers.ts';

const resubscribe = { first: 250, most: 5000 };

/** Which labs are listed. `asked`: only those that were included or refreshed, or had an event. */
export type InventoryScope = 'all' | 'asked';

/**
 * The containers and networks of each lab. Those in its scope are listed once; after that, each engine event refreshes
 * only the node it names. If the engine goes away, the subscription is renewed when it comes back.
 */
export class Inventory {
  readonly #found = new Map<string, Found>();
  readonly #newest = new NewestAnswers();
  readonly #refreshing = new Map<string, Promise<void>>();
  readonly #askedLabs = new Set<string>();
  readonly #refreshAgain = new Set<string>();
  /** Nodes that are being refreshed. True if another event arrived in the meantime. */
  readonly #refreshingNodes = new Map<string, boolean>();
  /** Labs with faults of links, and the timer for the first one that ends by itself. */
  readonly #faulty = new Map<string, NodeJS.Timeout | undefined>();
  readonly #abort = new AbortController();
  #missing: readonly string[] = [];
  #complete = false;
  #wait = resubscribe.first;
  #timer: NodeJS.Timeout | null = null;
  #listTimer: NodeJS.Timeout | undefined;
  #following: Promise<void> | null = null;
  #subscribed = false;
  /** The first listing of all labs, if the events were followed before. */
  #widening: Promise<void> | null = null;

  constructor(
    private readonly engine: LabListing,
    private readonly on: {
      readonly event: (event: EngineEvent) => void;
      /** The current objects of a lab; empty if it is gone. */
      readonly found: (lab: string, found: Found) => void;
      /** Everything was listed. */
      readonly listed: () => void;
    },
    private scope: InventoryScope = 'all',
  ) {
    void this.look();
  }

  /** Like {@link look}, and the scope is `all` from now on. */
  async lookAtAll(): Promise<void> {
    const wasNarrow = this.scope === 'asked';
    this.scope = 'all';
    if (wasNarrow && this.#subscribed) this.#widening = this.#listScope();
    await this.#widening;
    await this.look();
  }

  /**
   * Resolves when its scope is listed or the engine cannot be reached. If it could not be reached before, this tries
   * again immediately.
   */
  look(): Promise<void> {
    if (this.#subscribed) return this.#following ?? Promise.resolve();
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    this.#following ??= this.#follow().finally(() => (this.#following = null));
    return this.#following;
  }

  /** The last known state. Labs without objects are not included. */
  get labs(): ReadonlyMap<string, Found> {
    return this.#found;
  }

  /** Whether everything was listed at least once. Until then, only labs with events are known. */
  get complete(): boolean {
    return this.#complete;
  }

  /** Why the last listing failed; empty if it succeeded. */
  get missing(): readonly string[] {
    return this.#missing;
  }

  /** Adds a lab to the scope. */
  include(lab: string): void {
    if (this.scope === 'asked' && !this.#askedLabs.has(lab)) void this.refresh(lab);
  }

  /** Lists one lab. Calls during a refresh share the next one. */
  refresh(lab: string): Promise<void> {
    if (this.scope === 'asked') this.#askedLabs.add(lab);
    const running = this.#refreshing.get(lab);
    if (running !== undefined) {
      this.#refreshAgain.add(lab);
      return running;
    }
    const refreshing = this.#refreshOnce(lab);
    this.#refreshing.set(lab, refreshing);
    return refreshing;
  }

  close(): void {
    this.#abort.abort();
    clearTimeout(this.#listTimer);
    for (const timer of this.#faulty.values()) clearTimeout(timer);
    if (this.#timer !== null) clearTimeout(this.#timer);
  }

  async #refreshOnce(lab: string): Promise<void> {
    try {
      do {
        this.#refreshAgain.delete(lab);
        await this.#newest.ask((asked) => this.#listOne(lab, asked));
      } while (this.#refreshAgain.has(lab));
    } finally {
      // No `await` since the last check of `#refreshAgain`, otherwise a call in between would be lost.
      this.#refreshing.delete(lab);
    }
  }

  /**
   * @param repeats how often everything is listed again if the events end meanwhile, because another engine was found
   */
  async #follow(repeats = 5): Promise<void> {
    const { signal } = this.#abort;
    try {
      // Subscribe before listing, so that no change in between is missed.
      let hasEnded = false;
      const onEnd = () => {
        hasEnded = true;
        this.#subscribed = false;
        this.#scheduleRetry();
      };
      await this.engine.events((event) => this.#event(event), onEnd, signal);
      this.#subscribed = !hasEnded;
      this.#wait = resubscribe.first;
      await this.#listScope();
      if (!this.#subscribed && repeats > 0 && !signal.aborted) await this.#follow(repeats - 1);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      const found = { nodes: [], networks: [], missing: [error.message] };
      this.#missing = found.missing;
      for (const lab of [...this.#found.keys()]) this.#unreachable(lab, found);
      this.#scheduleRetry();
    }
  }

  #scheduleRetry(): void {
    if (this.#abort.signal.aborted) return;
    this.#timer = setTimeout(() => void this.look(), this.#wait);
    this.#timer.unref();
    this.#wait = Math.min(this.#wait * 2, resubscribe.most);
  }

  #event(event: EngineEvent): void {
    this.on.event(event);
    // Podman has no network events. A lab's networks are listed with its first node.
    if (event.kind === 'network' || !this.#found.has(event.lab)) void this.refresh(event.lab);
    else if (event.action === 'destroy') this.#replace(event.lab, event.id, null);
    else void this.#refreshNode(event.lab, event.id);
    // Whether a fault acts depends on when its node was started, and on whether both nodes exist.
    const hasFaults = this.#faulty.has(event.lab);
    if (hasFaults && event.kind === 'node' && ['create', 'start', 'destroy'].includes(event.action))
      void this.refresh(event.lab);
  }

  /** Refreshes one node, and once more if there were further events in the meantime. */
  async #refreshNode(lab: string, id: string): Promise<void> {
    if (this.#refreshingNodes.has(id)) {
      this.#refreshingNodes.set(id, true);
      return;
    }
    do {
      this.#refreshingNodes.set(id, false);
      await this.#newest.ask(async (asked) => {
        try {
          const node = await this.engine.look(id);
          if (this.#abort.signal.aborted || !this.#newest.take(id, asked)) return;
          this.#replace(lab, id, node);
        } catch (error) {
          if (!(error instanceof LabError)) throw error;
          if (!this.#abort.signal.aborted) this.#listLater();
        }
      });
    } while (this.#refreshingNodes.get(id) === true);
    this.#refreshingNodes.delete(id);
  }

  #replace(lab: string, id: string, node: FoundNode | null): void {
    if (node === null) this.#newest.gone(id);
    const { nodes, networks } = this.#found.get(lab) ?? { nodes: [], networks: [] };
    const others = nodes.filter((other) => other.id !== id);
    this.#put(lab, { nodes: byName(node === null ? others : [...others, node]), networks, missing: [] });
  }

  async #listScope(): Promise<void> {
    if (this.scope === 'all') return this.#newest.ask((asked) => this.#listAll(asked));
    await Promise.all([...this.#askedLabs].map((lab) => this.#newest.ask((asked) => this.#listOne(lab, asked))));
  }

  async #listOne(lab: string, asked: number): Promise<void> {
    const found = await this.engine.list(lab);
    if (this.#abort.signal.aborted) return;
    this.#missing = found.missing;
    this.#keep(lab, found, asked);
    if (found.missing.length > 0) this.#listLater();
  }

  async #listAll(asked: number): Promise<void> {
    const all = await this.engine.list();
    if (this.#abort.signal.aborted) return;
    this.#missing = all.missing;
    const labs = new Set([...all.nodes, ...all.networks].map(({ lab }) => lab));
    for (const lab of new Set([...labs, ...this.#found.keys()])) {
      const ours = (one: { readonly lab: string }) => one.lab === lab;
      this.#keep(lab, { ...all, nodes: all.nodes.filter(ours), networks: all.networks.filter(ours) }, asked);
    }
    if (all.missing.length > 0) return this.#listLater();
    this.#complete = true;
    this.on.listed();
  }

  /** An engine can fail to answer while its events continue. Nothing else would ask it again. */
  #listLater(): void {
    clearTimeout(this.#listTimer);
    this.#listTimer = setTimeout(() => {
      if (this.#subscribed) void this.#listScope();
    }, resubscribe.most).unref();
  }

  /** Stores a listing, except for objects with newer information. */
  #keep(lab: string, found: Found, asked: number): void {
    if (found.missing.length > 0) {
      this.#unreachable(lab, found);
      return;
    }
    const before = this.#found.get(lab);
    const newer = (before?.nodes ?? []).filter(({ id }) => this.#newest.isNewer(id, asked));
    const listed = found.nodes.filter(({ id }) => this.#newest.take(id, asked));
    const networks = this.#newest.take(`networks of ${lab}`, asked) ? found.networks : (before?.networks ?? []);
    this.#put(lab, { ...found, nodes: byName([...listed, ...newer]), networks });
  }

  /** Keeps the known nodes and marks them as unreachable, because they may still exist. */
  #unreachable(lab: string, found: Found): void {
    const before = this.#found.get(lab);
    const nodes = (before?.nodes ?? []).map((node) => ({ ...node, state: 'unreachable' as const }));
    this.#put(lab, before === undefined ? found : { ...before, nodes, missing: found.missing });
  }

  #put(lab: string, found: Found): void {
    if (found.nodes.length + found.networks.length > 0) this.#found.set(lab, found);
    else this.#found.delete(lab);
    this.#noteFaults(lab, found);
    this.on.found(lab, found);
  }

  /** The engine has no event for a fault that ends while others of its node go on. */
  #noteFaults(lab: string, { networks, missing }: Found): void {
    clearTimeout(this.#faulty.get(lab));
    this.#faulty.delete(lab);
    const ends = networks.flatMap(({ links = [] }) => links.map(({ until = Infinity }) => until));
    if (ends.length === 0) return;
    const wait = Math.min(...ends) - Date.now();
    const isTimed = wait !== Infinity && missing.length === 0;
    this.#faulty.set(lab, isTimed ? setTimeout(() => void this.refresh(lab), Math.max(wait, 50)).unref() : undefined);
  }
}

function byName(nodes: readonly FoundNode[]): readonly FoundNode[] {
  return nodes.toSorted((a, b) => compareNames(a.name, b.name));
}
