import { compareNames } from '../../../shared/text/name-order.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabListing } from '../../engines/engine.ts';
import type { EngineEvent, FoundResources, FoundNode } from '../../engines/found-resources.ts';
import { ResponseSequencer } from './response-sequencer.ts';

/** The initial and the longest delay between two attempts to subscribe to the engine's events. */
const resubscribeDelayMs = { initial: 250, max: 5000 };
/**
 * The shortest delay before a lab is refreshed for the expiry of a link fault. Without it, a fault that is overdue
 * would cause a busy loop.
 */
const minFaultRefreshDelayMs = 50;

/**
 * Which labs are listed. `all`: every lab of the engine. `asked`: only the labs that were passed to `addToScope` or
 * `refresh`, or that had an event.
 */
export type InventoryScope = 'all' | 'asked';

/**
 * A cache of the containers and networks of each lab, which the engine's events keep up to date.
 * - It subscribes to the events, and lists the labs in its scope once.
 * - After that, an event about a node refreshes only that node.
 * - If the engine goes away, the nodes are marked as unreachable, and the subscription is retried with a growing delay.
 * Responses can arrive out of order. Each request therefore gets a `sequence` number, and a response about an object is
 * dropped if a newer response about that object has arrived.
 */
export class EngineInventory {
  readonly #resourcesByLab = new Map<string, FoundResources>();
  readonly #sequencer = new ResponseSequencer();
  readonly #runningRefreshes = new Map<string, Promise<void>>();
  readonly #requestedLabs = new Set<string>();
  /** The labs for which a refresh was requested while another refresh was running. */
  readonly #labsToRefreshAgain = new Set<string>();
  /** The ids of the nodes that are being refreshed. The value is true if another event arrived in the meantime. */
  readonly #refreshingNodes = new Map<string, boolean>();
  /**
   * The labs with link faults, each with the timer that refreshes the lab when its first fault expires. The timer is
   * undefined if all faults are permanent, or if the last listing failed.
   */
  readonly #faultTimers = new Map<string, NodeJS.Timeout | undefined>();
  readonly #abort = new AbortController();
  #listingErrors: readonly string[] = [];
  #hasListedAllLabs = false;
  #nextResubscribeDelayMs = resubscribeDelayMs.initial;
  #resubscribeTimer: NodeJS.Timeout | null = null;
  #listingRetryTimer: NodeJS.Timeout | undefined;
  #pendingSubscription: Promise<void> | null = null;
  #isSubscribed = false;
  /**
   * The listing of all labs that `ensureAllListed` started when it widened the scope. Null if there was no subscription
   * at that time, since subscribing lists the scope anyway.
   */
  #listingAfterScopeChange: Promise<void> | null = null;

  constructor(
    private readonly engine: Omit<LabListing, 'health'>,
    private readonly callbacks: {
      readonly onEvent: (event: EngineEvent) => void;
      /** Called with the current nodes and networks of a lab, which are empty if it is gone. */
      readonly onLabChanged: (lab: string, resources: FoundResources) => void;
      /** Called when all labs have been listed. */
      readonly onAllListed: () => void;
    },
    private scope: InventoryScope = 'all',
  ) {
    void this.ensureListed();
  }

  /** Widens the scope to `all`, then does the same as {@link ensureListed}. */
  async ensureAllListed(): Promise<void> {
    const wasNarrow = this.scope === 'asked';
    this.scope = 'all';
    if (wasNarrow && this.#isSubscribed) this.#listingAfterScopeChange = this.#listScope();
    await this.#listingAfterScopeChange;
    await this.ensureListed();
  }

  /**
   * Resolves when the scope has been listed, or the engine cannot be reached. If it could not be reached before, this
   * tries again immediately.
   */
  ensureListed(): Promise<void> {
    if (this.#isSubscribed) return this.#pendingSubscription ?? Promise.resolve();
    if (this.#resubscribeTimer !== null) clearTimeout(this.#resubscribeTimer);
    this.#resubscribeTimer = null;
    this.#pendingSubscription ??= this.#subscribeAndList().finally(() => (this.#pendingSubscription = null));
    return this.#pendingSubscription;
  }

  /** The last known state. Labs without objects are not included. */
  get labs(): ReadonlyMap<string, FoundResources> {
    return this.#resourcesByLab;
  }

  /** Whether all labs were listed at least once. Until then, `labs` can be incomplete. */
  get isComplete(): boolean {
    return this.#hasListedAllLabs;
  }

  /** Why the last listing failed; empty if it succeeded. */
  get listingErrors(): readonly string[] {
    return this.#listingErrors;
  }

  /** Adds a lab to the scope. */
  addToScope(lab: string): void {
    if (this.scope === 'asked' && !this.#requestedLabs.has(lab)) void this.refresh(lab);
  }

  /**
   * Lists one lab. If a refresh is already running, it is repeated once afterwards, however many calls arrive
   * meanwhile.
   */
  refresh(lab: string): Promise<void> {
    if (this.scope === 'asked') this.#requestedLabs.add(lab);
    const runningRefresh = this.#runningRefreshes.get(lab);
    if (runningRefresh !== undefined) {
      this.#labsToRefreshAgain.add(lab);
      return runningRefresh;
    }
    const newRefresh = this.#refreshUntilCurrent(lab);
    this.#runningRefreshes.set(lab, newRefresh);
    return newRefresh;
  }

  close(): void {
    this.#abort.abort();
    clearTimeout(this.#listingRetryTimer);
    for (const timer of this.#faultTimers.values()) clearTimeout(timer);
    if (this.#resubscribeTimer !== null) clearTimeout(this.#resubscribeTimer);
  }

  /** Lists a lab, and repeats that for as long as further refreshes were requested in the meantime. */
  async #refreshUntilCurrent(lab: string): Promise<void> {
    try {
      do {
        this.#labsToRefreshAgain.delete(lab);
        await this.#sequencer.track((sequence) => this.#listOneLab(lab, sequence));
      } while (this.#labsToRefreshAgain.has(lab));
    } finally {
      // There must be no `await` between the last check of `#labsToRefreshAgain` and this line, or a request in between
      // would be lost.
      this.#runningRefreshes.delete(lab);
    }
  }

  /**
   * Subscribes to the engine's events, and lists the scope. On failure, marks all labs as unreachable, and schedules a
   * retry.
   * @param restartsLeft how often to start over if the event stream ends during the listing, which happens when the
   *   connection switches to another engine
   */
  async #subscribeAndList(restartsLeft = 5): Promise<void> {
    const { signal } = this.#abort;
    try {
      // Subscribe before listing, so that no change in between is missed.
      let hasStreamEnded = false;
      const onEnd = () => {
        hasStreamEnded = true;
        this.#isSubscribed = false;
        // A new subscription waits for an engine, so only a listing shows meanwhile that this one is gone.
        for (const lab of [...this.#resourcesByLab.keys()]) void this.refresh(lab);
        this.#scheduleResubscribe();
      };
      await this.engine.events((event) => this.#handleEvent(event), onEnd, signal);
      this.#isSubscribed = !hasStreamEnded;
      this.#nextResubscribeDelayMs = resubscribeDelayMs.initial;
      await this.#listScope();
      if (!this.#isSubscribed && restartsLeft > 0 && !signal.aborted) await this.#subscribeAndList(restartsLeft - 1);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      const failedListing = { nodes: [], networks: [], listingErrors: [error.message] };
      this.#listingErrors = failedListing.listingErrors;
      for (const lab of [...this.#resourcesByLab.keys()]) this.#markUnreachable(lab, failedListing);
      this.#scheduleResubscribe();
    }
  }

  #scheduleResubscribe(): void {
    if (this.#abort.signal.aborted) return;
    this.#resubscribeTimer = setTimeout(() => void this.ensureListed(), this.#nextResubscribeDelayMs);
    this.#resubscribeTimer.unref();
    this.#nextResubscribeDelayMs = Math.min(this.#nextResubscribeDelayMs * 2, resubscribeDelayMs.max);
  }

  #handleEvent(event: EngineEvent): void {
    this.callbacks.onEvent(event);
    // Podman has no network events, so the first event of an unknown lab lists the whole lab, with its networks.
    if (event.kind === 'network' || !this.#resourcesByLab.has(event.lab)) void this.refresh(event.lab);
    else if (event.action === 'destroy') this.#replaceNode(event.lab, event.id, null);
    else void this.#refreshNode(event.lab, event.id);
    // Whether a link fault is in effect depends on when its node was started, and on whether both nodes exist.
    const hasFaults = this.#faultTimers.has(event.lab);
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
      await this.#sequencer.track(async (sequence) => {
        try {
          const node = await this.engine.inspectNode(id);
          if (this.#abort.signal.aborted || !this.#sequencer.accept(id, sequence)) return;
          this.#replaceNode(lab, id, node);
        } catch (error) {
          if (!(error instanceof LabError)) throw error;
          if (this.#abort.signal.aborted) return;
          // An engine that shuts down still reports the exits of its nodes, but takes no more requests.
          if (error.code === 'engine/unreachable') void this.refresh(lab);
          this.#scheduleListingRetry();
        }
      });
    } while (this.#refreshingNodes.get(id) === true);
    this.#refreshingNodes.delete(id);
  }

  /** Replaces one node in the cache, or removes it if `node` is null. */
  #replaceNode(lab: string, id: string, node: FoundNode | null): void {
    if (node === null) this.#sequencer.markRemoved(id);
    const { nodes, networks } = this.#resourcesByLab.get(lab) ?? { nodes: [], networks: [] };
    const others = nodes.filter((other) => other.id !== id);
    this.#storeLab(lab, { nodes: sortByName(node === null ? others : [...others, node]), networks, listingErrors: [] });
  }

  async #listScope(): Promise<void> {
    if (this.scope === 'all') return this.#sequencer.track((sequence) => this.#listAllLabs(sequence));
    await Promise.all(
      [...this.#requestedLabs].map((lab) => this.#sequencer.track((sequence) => this.#listOneLab(lab, sequence))),
    );
  }

  async #listOneLab(lab: string, sequence: number): Promise<void> {
    const resources = await this.engine.list(lab);
    if (this.#abort.signal.aborted) return;
    this.#listingErrors = resources.listingErrors;
    this.#storeListing(lab, resources, sequence);
    if (isIncomplete(resources)) this.#scheduleListingRetry();
  }

  /** Lists all labs in one request. A cached lab that is not in the listing is stored as empty, which removes it. */
  async #listAllLabs(sequence: number): Promise<void> {
    const listing = await this.engine.list();
    if (this.#abort.signal.aborted) return;
    this.#listingErrors = listing.listingErrors;
    const labs = new Set([...listing.nodes, ...listing.networks].map(({ lab }) => lab));
    for (const lab of new Set([...labs, ...this.#resourcesByLab.keys()])) {
      const belongsToLab = (one: { readonly lab: string }) => one.lab === lab;
      this.#storeListing(
        lab,
        { ...listing, nodes: listing.nodes.filter(belongsToLab), networks: listing.networks.filter(belongsToLab) },
        sequence,
      );
    }
    if (isIncomplete(listing)) this.#scheduleListingRetry();
    if (listing.listingErrors.length > 0) return;
    this.#hasListedAllLabs = true;
    this.callbacks.onAllListed();
  }

  /**
   * Schedules another listing. An engine can fail a request while its events continue, and nothing else would retry it.
   */
  #scheduleListingRetry(): void {
    clearTimeout(this.#listingRetryTimer);
    this.#listingRetryTimer = setTimeout(() => {
      if (this.#isSubscribed) void this.#listScope();
    }, resubscribeDelayMs.max).unref();
  }

  /**
   * Stores a listing, except for objects about which a newer response has arrived. If the listing has failed, marks the
   * lab as unreachable instead.
   */
  #storeListing(lab: string, resources: FoundResources, sequence: number): void {
    if (resources.listingErrors.length > 0) {
      this.#markUnreachable(lab, resources);
      return;
    }
    const cached = this.#resourcesByLab.get(lab);
    const nodesWithNewerResponse = (cached?.nodes ?? []).filter(({ id }) => this.#sequencer.isSuperseded(id, sequence));
    const acceptedNodes = resources.nodes.filter(({ id }) => this.#sequencer.accept(id, sequence));
    const networks = this.#sequencer.accept(`networks of ${lab}`, sequence)
      ? resources.networks
      : (cached?.networks ?? []);
    this.#storeLab(lab, { ...resources, nodes: sortByName([...acceptedNodes, ...nodesWithNewerResponse]), networks });
  }

  /** Keeps the known nodes and marks them as unreachable, because they may still exist. */
  #markUnreachable(lab: string, resources: FoundResources): void {
    const cached = this.#resourcesByLab.get(lab);
    const nodes = (cached?.nodes ?? []).map((node) => ({ ...node, state: 'unreachable' as const }));
    this.#storeLab(
      lab,
      cached === undefined ? resources : { ...cached, nodes, listingErrors: resources.listingErrors },
    );
  }

  #storeLab(lab: string, resources: FoundResources): void {
    if (resources.nodes.length + resources.networks.length > 0) this.#resourcesByLab.set(lab, resources);
    else this.#resourcesByLab.delete(lab);
    this.#scheduleFaultRefresh(lab, resources);
    this.callbacks.onLabChanged(lab, resources);
  }

  /**
   * Schedules a refresh for when the lab's first link fault expires. The engine sends no event for that if the node
   * still has other faults.
   */
  #scheduleFaultRefresh(lab: string, { networks, listingErrors }: FoundResources): void {
    clearTimeout(this.#faultTimers.get(lab));
    this.#faultTimers.delete(lab);
    const faultExpiryTimes = networks.flatMap(({ links = [], clientLinks = [] }) =>
      [...links, ...clientLinks].map(({ until = Infinity }) => until),
    );
    if (faultExpiryTimes.length === 0) return;
    const delayMs = Math.min(...faultExpiryTimes) - Date.now();
    const needsTimer = delayMs !== Infinity && listingErrors.length === 0;
    this.#faultTimers.set(
      lab,
      needsTimer
        ? setTimeout(() => void this.refresh(lab), Math.max(delayMs, minFaultRefreshDelayMs)).unref()
        : undefined,
    );
  }
}

function sortByName(nodes: readonly FoundNode[]): readonly FoundNode[] {
  return nodes.toSorted((a, b) => compareNames(a.name, b.name));
}

/** Whether a listing has failed, or the engine was too slow to describe one of its nodes. */
const isIncomplete = ({ listingErrors, nodes }: FoundResources): boolean =>
  listingErrors.length > 0 || nodes.some(({ state }) => state === 'unreachable');
