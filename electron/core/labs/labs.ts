import { compareNames } from '../../../shared/text/name-order.ts';
import { LabError, toWireError, type WireError } from '../../../shared/errors.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabSummary, LabView, PastView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { LogicalNetwork } from '../../../shared/network/network.ts';
import { createUnknownLabError } from '../../lib/unknown-errors.ts';
import { showFailingClient, type FailingClientStore } from './failing-client.ts';
import type { NodeWorkStore } from './node-work-store.ts';
import { showNodeWork } from './status/excuses/node-work.ts';
import { NodeExitTracker } from './node-exit-tracker.ts';
import type { LabListing } from '../../engines/engine.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { readLabId } from '../../engines/lab-id.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { buildKnownLinks, withTimeoutFactor } from './found-links.ts';
import { EngineInventory, type InventoryScope } from './inventory.ts';
import { buildLabSummary } from './lab-list.ts';
import type { LabRecords } from './lab-observers.ts';
import { LabWatch, type RunFacts } from './lab-watch.ts';
import type { LabWatcher } from './lab-watcher.ts';
import { FlightRecorder } from './recorder.ts';
import { waitForSettledView, waitForView, type SettleOptions, type WaitOptions } from './view-waits.ts';
import type { Catalogue } from '../recipes/catalogue.ts';
import type { HistoryEntry } from '../../../shared/model/history.ts';
import { unmarkUserStops } from './engine-interruptions.ts';

/** Changes of the lab list within this time are sent as one. While a lab is deployed, many come together. */
const listBatchMs = 33;

/** How long a failed run waits for the warnings that could explain its failure. */
const failureWarningsTimeoutMs = 5000;

export interface LabsDependencies extends LabRecords {
  readonly engine: LabListing & NodeAccess;
  readonly recipes: Catalogue;
  readonly now?: () => Millis;
  /** Knows which nodes a run is working on. Without it, views show the effects of such work as faults. */
  readonly nodeWork?: Pick<NodeWorkStore, 'getKnown' | 'read' | 'watch'>;
  /** Knows in which labs Keep writing keeps failing. */
  readonly failingClients?: Pick<FailingClientStore, 'getKnown' | 'read' | 'watch'>;
  /**
   * Which labs the inventory lists at first: `all` (the default), or `asked`, which means only those that callers use.
   * The scope widens to `all` once the list of labs is needed.
   */
  readonly scope?: InventoryScope | undefined;
  /**
   * Whether the flight recorder stores earlier views and logical networks, so that the app can show a lab's past.
   * Default: true.
   */
  readonly retainsPastViews?: boolean | undefined;
}

/**
 * The labs of one engine: their list, their views while they are watched, and their event history. It combines three
 * parts:
 * - The inventory caches the containers and networks that the engine lists.
 * - One `LabWatch` per lab builds the lab's views for its watchers (subscribers).
 * - The flight recorder stores the events and the past views.
 */
export class Labs {
  readonly #engine: LabListing & NodeAccess;
  readonly #recipes: Catalogue;
  readonly #now: () => Millis;
  readonly #records: LabRecords;
  readonly #nodeWork: LabsDependencies['nodeWork'];
  readonly #failingClients: LabsDependencies['failingClients'];
  readonly #exitTracker = new NodeExitTracker();
  readonly #recorder: FlightRecorder;
  readonly #inventory: EngineInventory;
  readonly #watches = new Map<string, LabWatch>();
  /** The id of each lab in its latest listing. */
  readonly #labIds = new Map<string, string>();
  readonly #listListeners = new Set<(labs: readonly LabSummary[]) => void>();
  #listTimer: NodeJS.Timeout | null = null;

  constructor(deps: LabsDependencies) {
    this.#records = deps;
    this.#engine = deps.engine;
    this.#recipes = deps.recipes;
    this.#now = deps.now ?? Date.now;
    this.#nodeWork = deps.nodeWork;
    this.#failingClients = deps.failingClients;
    this.#recorder = new FlightRecorder(this.#now, deps.retainsPastViews, (view) => this.#toUserView(view));
    this.#inventory = new EngineInventory(
      {
        list: async (lab) => unmarkUserStops(await deps.engine.list(lab), (name) => this.#readHistory(name)),
        inspectNode: (id) => deps.engine.inspectNode(id),
        events: (...args) => deps.engine.events(...args),
      },
      {
        onEvent: (event) => {
          this.#exitTracker.record(event);
          this.#recorder.recordEngineEvent(event);
        },
        onLabChanged: (lab, resources) => this.#handleListing(lab, resources),
        onAllListed: () => this.#scheduleListUpdate(),
      },
      deps.scope,
    );
  }

  /** All labs, sorted by name. */
  async listSummaries(): Promise<readonly LabSummary[]> {
    await this.#inventory.ensureAllListed();
    return this.#buildSummaries();
  }

  /**
   * Sends the list of labs, then again after each engine event and each change of a run. Sends nothing while
   * the engine does not respond, because an empty list would be wrong. Returns a function that unsubscribes.
   */
  watchList(onValue: (labs: readonly LabSummary[]) => void): () => void {
    let isSubscribed = true;
    // The listener is added only after the listing. Otherwise an event from a fast engine would send a list that lacks
    // the labs of a slower engine.
    void this.#inventory.ensureAllListed().then(() => {
      if (!isSubscribed) return;
      this.#listListeners.add(onValue);
      if (this.#inventory.listingErrors.length === 0) onValue(this.#buildSummaries());
    });
    return () => {
      isSubscribed = false;
      this.#listListeners.delete(onValue);
    };
  }

  /**
   * Sends the current view of a lab, then each new view. The lab is only observed while it has watchers. A lab can be
   * watched before a run has created it. The views are meant for users; see {@link showNodeWork}.
   * @param onEnd gets null when the lab is destroyed, or an error if there is no such lab
   * @param needs by default, the usage of the nodes is measured, and the lab is polled at the full pace
   * @returns a function that unsubscribes
   */
  watch(
    lab: string,
    onView: (view: LabView) => void,
    onEnd: (error: WireError | null) => void,
    {
      needsUsage = true,
      allowsReducedPace = false,
    }: Partial<Pick<LabWatcher, 'needsUsage' | 'allowsReducedPace'>> = {},
  ): () => void {
    let latestView: LabView | null = null;
    const unreadStores = new Set([this.#nodeWork, this.#failingClients].filter((store) => store !== undefined));
    const send = () => {
      if (latestView !== null && unreadStores.size === 0) onView(this.#toUserView(latestView));
    };
    const stops = [...unreadStores].map((store) =>
      store.watch(lab, () => {
        unreadStores.delete(store);
        send();
      }),
    );
    const stopWatchingStores = () => stops.forEach((stop) => stop());
    const unsubscribe = this.#addWatcher(lab, {
      needsUsage,
      allowsReducedPace,
      onView: (view) => {
        latestView = view;
        send();
      },
      onEnd: (error) => {
        stopWatchingStores();
        onEnd(error);
      },
    });
    return () => {
      stopWatchingStores();
      unsubscribe();
    };
  }

  #toUserView(view: LabView): LabView {
    const withWork = showNodeWork(view, this.#nodeWork?.getKnown(view.name) ?? null);
    return showFailingClient(withWork, this.#failingClients?.getKnown(view.name) ?? null);
  }

  /**
   * Whether another process is changing a lab that is being watched. Null while that is being found out, after which
   * the watchers get a new view.
   */
  isChangedByOtherProcess(lab: string): boolean | null {
    const watch = this.#watches.get(lab);
    return watch === undefined ? false : watch.isChangedByOtherProcess;
  }

  /** Like `watch`, for the lab's logical network. Sends nothing while the lab has none. */
  watchNetwork(lab: string, onValue: (network: LogicalNetwork) => void, onEnd: LabWatcher['onEnd']): () => void {
    let lastNetwork: LogicalNetwork | null = null;
    const onView = () => {
      const network = this.getLogicalNetwork(lab);
      if (network === null || network === lastNetwork) return;
      lastNetwork = network;
      onValue(network);
    };
    return this.#addWatcher(lab, { onView, onEnd, needsUsage: false });
  }

  /**
   * Returns the logical network of a lab that is being observed, or the one that it had at a given time. Null if there
   * is none.
   */
  getLogicalNetwork(lab: string, at?: Millis): LogicalNetwork | null {
    return at === undefined ? (this.#watches.get(lab)?.network ?? null) : this.#recorder.getPastNetwork(lab, at);
  }

  /**
   * Keeps observing a lab during a run, so that the run's waits do not have to start the observers. Returns a function
   * that stops observing.
   * @param isLastUse set if the run needs no view after that. The observers then close at once, unless the lab has
   *   other watchers, or the list of labs is watched, which shows their last view.
   */
  keepObserving(lab: string, isLastUse = false): () => void {
    const needsOneView = isLastUse && this.#listListeners.size === 0;
    return this.#addWatcher(lab, { onView: () => undefined, onEnd: () => undefined, needsUsage: false, needsOneView });
  }

  /** Sends all events so far, then new ones in batches. Returns a function that unsubscribes. */
  watchEvents(lab: string, onEvents: (events: readonly LabEvent[]) => void): () => void {
    // The recorder only notices that a node was cut if it has seen the node before, so list the lab now.
    this.#inventory.addToScope(lab);
    return this.#recorder.subscribe(lab, onEvents);
  }

  /** Returns the lab as it was at a given time. Also works for a destroyed lab, as long as its events are watched. */
  getPastView(lab: string, at: Millis): PastView {
    return this.#recorder.getPastView(lab, at);
  }

  /**
   * Returns one view, once every source has responded or the timeout has passed. The timeout is scaled up for slow
   * nodes, and for labs with more than ten nodes.
   * - `waitsForWarnings` also waits for the warnings that only appear after some time or a measurement.
   * - `usesSeparateObservers` makes the view show what a new process would see.
   * @throws LabError 'input/unknown' | 'engine/unreachable'
   */
  async inspect(lab: string, options: SettleOptions & { readonly usesSeparateObservers?: boolean }): Promise<LabView> {
    const resources = await this.#refreshResources(lab);
    const nodes = withTimeoutFactor(resources.nodes, buildKnownLinks(resources));
    const timeoutFactor = Math.max(1, nodes.length / 10, ...nodes.map((node) => node.timeoutFactor ?? 1));
    const awaitView = (watch: LabWatch) =>
      waitForSettledView(lab, watch, { ...options, timeoutMs: options.timeoutMs * timeoutFactor });
    if (options.usesSeparateObservers !== true) return awaitView(this.#getOrCreateWatch(lab));
    const separateWatch = this.#createWatch(
      lab,
      new NodeExitTracker(),
      new FlightRecorder(this.#now, /* keepsPast */ false),
    );
    separateWatch.setListing(resources);
    return awaitView(separateWatch).finally(() => separateWatch.close());
  }

  /** Like {@link inspect}, but returns the view as users see it; see {@link showNodeWork}. */
  async inspectForUser(...[lab, options]: Parameters<Labs['inspect']>): Promise<LabView> {
    // Work that ends during the inspection can still be in the view.
    const workBefore = (await this.#nodeWork?.read(lab)) ?? null;
    const view = await this.inspect(lab, options);
    const [work, failingClient] = await Promise.all([this.#nodeWork?.read(lab), this.#failingClients?.read(lab)]);
    return showFailingClient(showNodeWork(view, work ?? workBefore), failingClient ?? null);
  }

  /**
   * Returns the warnings of the product's observer, including those that a view leaves out during a run.
   * @throws LabError of {@link inspect}
   */
  async listProductWarnings(lab: string): Promise<readonly Warning[]> {
    await this.inspect(lab, { timeoutMs: failureWarningsTimeoutMs, waitsForWarnings: true });
    return this.#getOrCreateWatch(lab).productWarnings;
  }

  /** Waits until `unmet` returns null for a view of the lab; see {@link waitForView}. */
  waitFor(lab: string, unmet: (view: LabView) => string | null, options: WaitOptions): Promise<void> {
    const subscribe = (watcher: LabWatcher) => this.#addWatcher(lab, { ...watcher, needsCurrentViews: true });
    return waitForView(lab, subscribe, { ...options, unmet });
  }

  /**
   * Lists the containers and networks of a lab.
   * @throws LabError 'input/unknown' if there are none, or 'engine/unreachable' if the listing is incomplete
   */
  async requireResources(lab: string): Promise<FoundResources> {
    const resources = await this.#engine.list(lab);
    if (resources.listingErrors.length > 0)
      throw new LabError('engine/unreachable', 'The engine of this lab does not respond.', {
        detail: resources.listingErrors.join('\n'),
      });
    if (resources.nodes.length + resources.networks.length === 0) throw createUnknownLabError(lab);
    return resources;
  }

  /** Sets the run that is changing this lab, or null. Views show it, and the lab's state is `forming` meanwhile. */
  setRun(lab: string, runId: string | null, facts?: RunFacts): void {
    // The engine stores each lab's nodes for the next process, but only once all labs are known. List them all now, so
    // that the nodes which this run adds or removes are stored.
    void this.#inventory.ensureAllListed();
    this.#getOrCreateWatch(lab).setRun(runId, facts);
    this.#scheduleListUpdate();
    // List the lab again after a run, because Podman has no events for removed networks.
    if (runId === null) void this.#inventory.refresh(lab);
  }

  /** Tells the views that the engine has been asked to kill or stop a node, which it can report seconds later. */
  expectExit(nodeId: string): void {
    this.#exitTracker.expectExit(nodeId, this.#now());
  }

  /** Adds an event to the lab's history, for runs and actions. */
  recordEvent(lab: string, event: Omit<LabEvent, 'timestamp'>): void {
    this.#recorder.add(lab, event);
  }

  /** To be called when the engine responds again, so that the inventory retries its listing immediately. */
  handleEngineReady(): void {
    void this.#inventory.ensureListed();
  }

  close(): void {
    this.#inventory.close();
    if (this.#listTimer !== null) clearTimeout(this.#listTimer);
    for (const watch of this.#watches.values()) watch.close();
    this.#watches.clear();
    this.#listListeners.clear();
  }

  #readHistory(lab: string): Promise<readonly HistoryEntry[]> {
    const { watchHistory } = this.#records;
    if (watchHistory === undefined) return Promise.resolve([]);
    return new Promise((resolve) => {
      const unwatch = watchHistory(lab, ({ entries }) => {
        queueMicrotask(() => unwatch());
        resolve(entries);
      });
    });
  }

  /** Like {@link requireResources}, but also updates the inventory, so that views reflect the result. */
  async #refreshResources(lab: string): Promise<FoundResources> {
    await this.#inventory.refresh(lab);
    const resources = this.#inventory.labs.get(lab);
    return resources === undefined || resources.listingErrors.length > 0 ? this.requireResources(lab) : resources;
  }

  /**
   * Passes a lab's new listing to its watch. If the lab is gone, ends the watch instead, unless a run is in progress,
   * which may be about to create the lab. The same goes for a lab whose name another has taken between two listings.
   */
  #handleListing(lab: string, resources: FoundResources): void {
    const [previousId, id] = [this.#labIds.get(lab), readLabId(resources)];
    if (id === null) this.#labIds.delete(lab);
    else this.#labIds.set(lab, id);
    if (previousId !== undefined && id !== null && id !== previousId && this.#watches.get(lab)?.runId === null) {
      this.#handleListing(lab, { nodes: [], networks: [], listingErrors: [] });
      this.#labIds.set(lab, id);
    }
    this.#recorder.recordListing(lab, resources);
    const isGone = resources.nodes.length + resources.networks.length === 0 && resources.listingErrors.length === 0;
    const watch = this.#watches.get(lab);
    if (!isGone) (watch ?? this.#getOrCreateWatch(lab)).setListing(resources);
    else if (watch !== undefined && watch.runId === null) {
      this.#watches.delete(lab);
      watch.end(watch.hasExisted ? null : toWireError(createUnknownLabError(lab)));
      this.#recorder.forget(lab);
    } else watch?.setListing(resources);
    this.#scheduleListUpdate();
  }

  #getOrCreateWatch(lab: string): LabWatch {
    const existingWatch = this.#watches.get(lab);
    if (existingWatch !== undefined) return existingWatch;
    const watch = this.#createWatch(lab, this.#exitTracker, this.#recorder);
    this.#watches.set(lab, watch);
    const resources = this.#inventory.labs.get(lab);
    if (resources !== undefined) watch.setListing(resources);
    return watch;
  }

  #createWatch(lab: string, exitTracker: NodeExitTracker, recorder: FlightRecorder): LabWatch {
    return new LabWatch({
      lab,
      engine: this.#engine,
      recipes: this.#recipes,
      exitTracker,
      recorder,
      now: this.#now,
      records: this.#records,
      onSummaryChange: () => this.#scheduleListUpdate(),
      onWake: () => void this.#inventory.refresh(lab),
    });
  }

  #addWatcher(lab: string, watcher: LabWatcher): () => void {
    const watch = this.#getOrCreateWatch(lab);
    this.#inventory.addToScope(lab);
    const unsubscribe = watch.subscribe(watcher);
    if (!this.#inventory.labs.has(lab)) void this.#endIfUnknown(lab, watch);
    return unsubscribe;
  }

  /**
   * Ends the watch if the engine confirms that the lab does not exist. A lab that the inventory lacks may also be new,
   * or about to be created by a run, and then the watch stays open.
   */
  async #endIfUnknown(lab: string, watch: LabWatch): Promise<void> {
    if (watch.runId !== null) return;
    try {
      await this.requireResources(lab);
      await this.#inventory.refresh(lab);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      if (error.code !== 'input/unknown' || watch.runId !== null) return;
      if (this.#watches.get(lab) === watch) this.#watches.delete(lab);
      watch.end(toWireError(error));
    }
  }

  #buildSummaries(): readonly LabSummary[] {
    return [...this.#inventory.labs]
      .map(([lab, resources]) =>
        buildLabSummary(lab, resources, this.#watches.get(lab) ?? null, this.#recipes, this.#exitTracker),
      )
      .sort((a, b) => compareNames(a.name, b.name));
  }

  /** Schedules sending the list of labs to its listeners, unless that is already scheduled. */
  #scheduleListUpdate(): void {
    if (this.#listListeners.size === 0 || !this.#inventory.isComplete) return;
    this.#listTimer ??= setTimeout(() => {
      this.#listTimer = null;
      const list = this.#buildSummaries();
      for (const listener of [...this.#listListeners]) listener(list);
    }, listBatchMs);
  }
}
