import { channel } from 'node:diagnostics_channel';
import type { WireError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { LogicalNetwork } from '../../../shared/network/network.ts';
import { isChangedByOtherProcess } from '../../../shared/verdict/other-process.ts';
import type { NodeExitTracker } from './node-exit-tracker.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { InitialOutageTracker } from './initial-outages.ts';
import { HealedLinks } from './healed-links.ts';
import { LabObservers, type LabObserverDependencies } from './lab-observers.ts';
import { LabResources } from './lab-resources.ts';
import { buildLabView } from './lab-view.ts';
import { toLastSeen, dropStaleObservations, type LastSeen } from './last-seen.ts';
import { addLostContainerWarnings } from './lost-containers.ts';
import type { Observations } from '../observers/observer.ts';
import { FormerMembers } from './former-members.ts';
import { QuoteStabiliser } from './quote-stabiliser.ts';
import { deriveLabSubnets } from '../../engines/subnets.ts';
import { ViewThrottle, type ViewDemand } from './view-throttle.ts';
import type { Catalogue } from '../recipes/catalogue.ts';
import { ProblemDebouncer } from '../observers/problem-debouncer.ts';
import { withMissingWarnings } from './missing-warnings.ts';
import { InterruptionMask } from './interruption-mask.ts';
import { suspensions, type Suspension } from '../../lib/suspensions.ts';
import { isAboutInterruption } from '../../../shared/verdict/interruption.ts';
import type { Recipe } from '../recipes/recipe.ts';

/** A subscriber to the views of a lab. */
export interface LabWatcher {
  readonly onView: (view: LabView) => void;
  readonly onEnd: (error: WireError | null) => void;
  /** Whether it needs the processor and memory usage of the nodes. */
  readonly needsUsage: boolean;
  /** Set if no further watcher is expected after this one, so that the observers close at once when it leaves. */
  readonly needsOneView?: boolean;
  /**
   * Set if the watcher waits for a single view, instead of showing each one. Returns whether that view can be made now.
   */
  readonly isReady?: () => boolean;
}

/** What views need to know about a run that begins or ends. */
export interface RunFacts {
  readonly isDeploy?: boolean;
  /** The nodes that the run has removed. The engine's listing may still contain them for a moment. */
  readonly removedNodes?: readonly string[];
}

export interface LabWatchDependencies extends LabObserverDependencies {
  readonly recipes: Catalogue;
  readonly exitTracker: NodeExitTracker;
  /** Called when the lab's entry in lists may have changed. */
  readonly onSummaryChange: () => void;
  /** Called after the computer has slept, when the listing may be out of date. */
  readonly onWake?: () => void;
}

/** A view, and what it was made from. */
export interface ViewSources {
  readonly view: LabView;
  readonly found: FoundResources;
  readonly observations: Observations | null;
}

/** A diagnostics channel that publishes the {@link ViewSources} of each view, from which tests record troubles. */
export const viewChannel = channel('quorate:view');

/**
 * How long observers stay open without a watcher, so that switching between two pages of a lab does not restart them.
 */
const lingerMs = 5000;

/**
 * Manages the observation of one lab: runs its observers while it has watchers (subscribers), builds its views, and
 * sends them to the watchers. Three things count as a change: a new listing from the engine, the start or end of a run,
 * and a report from an observer. After a change and a throttling delay, `#publishView` builds a view, records it, and
 * sends it.
 * Besides the product's observer, the observers include small helpers. One of them polls for an *open run*: a run that
 * another process has in progress, or that was interrupted. Views get a warning about such a run.
 */
export class LabWatch {
  readonly #watchers = new Set<LabWatcher>();
  readonly #resources: LabResources;
  #runId: string | null = null;
  #hasExisted = false;
  #isDeploy = false;
  #observers: LabObservers | null = null;
  /** Holds a warning back until its problem has persisted for a while. */
  #debouncer = new ProblemDebouncer(() => this.#scheduleView());
  /** The part of the last observed view that the list of labs shows. */
  #lastSeen: LastSeen | null = null;
  /** Remembers which databases have ever been writable. An outage before that is only an unfinished setup. */
  #initialOutages = new InitialOutageTracker();
  /** Remembers which nodes have been members. If such a node is no member now, it was removed on purpose. */
  #formerMembers = new FormerMembers();
  /** Remembers recent link faults, to explain the warnings that outlast them. */
  readonly #healedLinks = new HealedLinks();
  /** Keeps the error texts that warnings quote from changing with each poll. */
  readonly #quotes = new QuoteStabiliser();
  readonly #throttle = new ViewThrottle(() => this.#publishView());
  #closeTimer: NodeJS.Timeout | null = null;
  /** Names sleep, overload or a restart of the engine in place of the faults that they seem to be. */
  #interruptions: InterruptionMask;
  /** The last sleep of the computer that the observers know about. */
  #lastSleep: Suspension | null = null;
  #stopWatchingForSleep: () => void = () => {};

  constructor(private readonly dependencies: LabWatchDependencies) {
    this.#resources = new LabResources(dependencies.lab, dependencies.recipes);
    this.#interruptions = this.#createInterruptionMask();
  }

  get runId(): string | null {
    return this.#runId;
  }

  /** Whether the engine has ever listed the lab, or a run has worked on it. */
  get hasExisted(): boolean {
    return this.#hasExisted;
  }

  get isWatched(): boolean {
    return this.#watchers.size > 0;
  }

  /**
   * The part of the last observed view that the list of labs shows. Once the observers have closed, it leaves out
   * whatever the engine's current listing shows to be outdated.
   */
  get lastSeen(): LastSeen | null {
    return this.#lastSeen === null || this.#observers !== null
      ? this.#lastSeen
      : dropStaleObservations(this.#lastSeen, this.#resources.listing);
  }

  /** The lab's logical network, or null if it has none or is not observed. */
  get network(): LogicalNetwork | null {
    return this.#observers?.productObserver.current().network ?? null;
  }

  /** True once every source has responded or timed out. Also true if there is nothing to observe. */
  get settled(): boolean {
    return this.#observers?.settled ?? true;
  }

  /** The warnings of the product's observer, without secrets. */
  get productWarnings(): readonly Warning[] {
    return this.#readObservations()?.warnings ?? [];
  }

  /** True while a warning that is not in the last view may still appear. */
  get hasPendingWarnings(): boolean {
    return (
      this.#observers?.productObserver.awaitsWarnings?.() === true ||
      this.#debouncer.waiting ||
      this.#interruptions.isWaiting
    );
  }

  /** Records that a run of this backend begins, or ends if `runId` is null. */
  setRun(runId: string | null, { isDeploy = false, removedNodes = [] }: RunFacts = {}): void {
    this.#runId = runId;
    this.#hasExisted = true;
    this.#isDeploy = isDeploy;
    this.#resources.expectRemoval(removedNodes);
    this.#resources.forgetLostNodes();
    // Poll for open runs only while this backend has no run of its own. At this moment, no other process is changing
    // the lab, so there is no warning about that, and views need not wait for the first poll.
    this.#observers?.followOpenRuns(runId, /* initial warning */ null);
    this.#scheduleView();
  }

  /** Takes the engine's latest listing of the lab's containers and networks. */
  setListing(found: FoundResources): void {
    // While the lab is watched and has no run, a node that vanishes from the listing stays in views, as `gone`.
    this.#resources.update(found, { keepsLostNodes: this.#runId === null && this.isWatched });
    this.#hasExisted ||= !this.#resources.isEmpty;
    this.#observers?.openRunWatch?.poll();
    if (this.isWatched || this.#observers !== null) this.#observe();
    this.#scheduleView();
  }

  /** Adds a watcher, and sends it the current view. Returns a function that removes the watcher. */
  subscribe(watcher: LabWatcher): () => void {
    this.#watchers.add(watcher);
    if (this.#closeTimer !== null) clearTimeout(this.#closeTimer);
    this.#closeTimer = null;
    this.#observe();
    this.#checkForSleep();
    const view = this.#isSnapshotStateUnknown ? null : this.buildView();
    if (view !== null) watcher.onView(view);
    return () => {
      if (!this.#watchers.delete(watcher) || this.isWatched) return;
      this.#closeTimer = setTimeout(() => this.#closeObservers(), watcher.needsOneView === true ? 0 : lingerMs);
      this.#closeTimer.unref();
    };
  }

  /**
   * Builds the current view from the engine's listing and the observations, and then adjusts its warnings. Returns null
   * if the lab has no containers or networks.
   */
  buildView(observations = this.#readObservations()): LabView | null {
    const { lab, exitTracker, now } = this.dependencies;
    if (this.#resources.isEmpty) return null;
    const { listing, nodes, links, request, recipe } = this.#resources;
    const networks = recipe?.networks(request) ?? [];
    const baseView = buildLabView({
      lab,
      resources: { ...listing, nodes },
      request,
      recipeTitle: recipe?.info.title ?? request.recipe,
      entryRole: recipe?.info.entryRole,
      connections: recipe?.info.connections,
      networkTitles: new Map(networks.map(({ role, title }) => [role, title])),
      formsCluster: recipe?.formsCluster?.(request) ?? true,
      runId: this.#runId,
      isDeploy: this.#isDeploy,
      observations,
      links,
      currentAndFormerMembers: this.#formerMembers.update(observations, this.#runId !== null),
      usage: this.#observers?.usagePoll?.usage ?? new Map(),
      exitTracker,
      now: now(),
    });
    const withOpenRunWarning = this.#observers?.openRunWatch?.annotateView(baseView) ?? baseView;
    const view = this.#healedLinks.explainWarnings(withOpenRunWarning);
    const networkRoles = networks.map(({ role }) => role);
    // The warning about a deleted container offers to create it again. That needs the lab's subnets, and the node's
    // data in volumes. Only recipes with `upgrade` store their data there.
    const canRecreateContainers = recipe?.upgrade !== undefined;
    const subnets = canRecreateContainers ? deriveLabSubnets(listing, networkRoles) : null;
    const withContainerWarnings = subnets === null ? view : addLostContainerWarnings(view, listing, subnets);
    const finalView = this.#postProcess(withContainerWarnings);
    viewChannel.publish({ view: finalView, found: listing, observations } satisfies ViewSources);
    return finalView;
  }

  /** Tells all watchers that the lab is gone, and closes its observers. */
  end(error: WireError | null): void {
    const watchers = [...this.#watchers];
    this.#watchers.clear();
    this.#resources.forgetLostNodes();
    this.#initialOutages = new InitialOutageTracker();
    this.#formerMembers = new FormerMembers();
    this.#closeObservers();
    for (const watcher of watchers) watcher.onEnd(error);
  }

  close(): void {
    this.#watchers.clear();
    this.#closeObservers();
  }

  /**
   * Applies the post-processing that all recipes share. It adds the general warnings that the product has not given,
   * stops offering repairs that have failed, and hides the effects of a snapshot or an interruption.
   */
  #postProcess(view: LabView): LabView {
    const isProductSettled = this.#observers?.productObserver.isSettled() === true;
    const actions = this.#resources.recipe?.info.actions ?? [];
    // In the first round with all data, a problem counts at once, so that a single inspection of the lab shows it.
    const withWarnings = this.#debouncer.runRound(
      view.at,
      (hasPersisted) => withMissingWarnings(view, actions, hasPersisted),
      {
        hasAllData: isProductSettled,
      },
    );
    const withoutFailedRepairs = this.#observers?.failedRepairs?.withoutFailedRepairs(withWarnings) ?? withWarnings;
    const withoutSnapshot =
      this.#observers?.snapshotMask?.maskView(withoutFailedRepairs, isProductSettled) ?? withoutFailedRepairs;
    return this.#interruptions.maskView(withoutSnapshot, this.#resources.listing, this.settled);
  }

  /**
   * Returns the product's observations with three adjustments: quoted errors do not change with each poll, stopped
   * servers have the role in which they would start, and an outage is marked as expected if the database has never been
   * writable. Returns null while the lab is not observed.
   */
  #readObservations(): Observations | null {
    const observations = this.#observers?.productObserver.current() ?? null;
    if (observations === null) return null;
    const { databases, warnings } = this.#quotes.stabilise(observations, this.dependencies.now());
    const withRoles =
      this.#observers?.startRoles?.withStartRoles(databases, this.#resources.listing.nodes) ?? databases;
    return {
      ...observations,
      warnings,
      databases: this.#initialOutages.markInitialOutages(withRoles, this.#runId !== null),
    };
  }

  /** Opens the observers if necessary, and passes the current nodes to them. */
  #observe(): void {
    const { listing, recipe } = this.#resources;
    if (listing.nodes.length === 0) return;
    if (this.#observers === null) {
      if (recipe === undefined) return;
      this.#stopWatchingForSleep = suspensions.subscribe(() => this.#scheduleView());
      this.#lastSleep = suspensions.findLatest();
      this.dependencies.recorder.setObserving(this.dependencies.lab, true);
      this.#observers = this.#openObservers(recipe);
    }
    this.#observers.followNodes({ needsUsage: [...this.#watchers].some(({ needsUsage }) => needsUsage) });
  }

  #openObservers(recipe: Recipe): LabObservers {
    const observers = new LabObservers(this.dependencies, this.#resources, recipe, () => this.#scheduleView());
    observers.followOpenRuns(this.#runId);
    return observers;
  }

  #createInterruptionMask(): InterruptionMask {
    return new InterruptionMask(this.dependencies.engine, this.dependencies.now, () => this.#scheduleView());
  }

  /**
   * If the computer has slept since the last view, records that, and replaces the observers. Their responses, their
   * connections, and the times for which they have seen each problem all date from before the sleep.
   */
  #checkForSleep(): void {
    const sleep = suspensions.findLatest();
    const { recipe } = this.#resources;
    if (this.#observers === null || recipe === undefined || sleep === null || sleep === this.#lastSleep) return;
    this.#lastSleep = sleep;
    this.#interruptions.handleSleep(sleep);
    this.dependencies.recorder.recordSleep(this.dependencies.lab, sleep);
    this.dependencies.onWake?.();
    // The waits of a run rely on what the observers remember, such as the last role of a node that is down.
    if (this.#runId !== null) return;
    this.#observers.close();
    this.#resetDebouncer();
    this.#observers = this.#openObservers(recipe);
    this.#observe();
  }

  #resetDebouncer(): void {
    this.#debouncer.close();
    this.#debouncer = new ProblemDebouncer(() => this.#scheduleView());
  }

  #closeObservers(): void {
    this.#throttle.cancel();
    if (this.#closeTimer !== null) clearTimeout(this.#closeTimer);
    this.#closeTimer = null;
    if (this.#observers === null) return;
    this.#observers.close();
    this.#observers = null;
    this.dependencies.recorder.setObserving(this.dependencies.lab, false);
    this.#stopWatchingForSleep();
    this.#resetDebouncer();
    this.#interruptions.close();
    this.#interruptions = this.#createInterruptionMask();
    // Without observers, the end of a snapshot or of another process's run would never be noticed, so forget that
    // state. The same goes for an interruption.
    const { snapshotPause, warnings = [] } = this.#lastSeen ?? {};
    if (snapshotPause !== undefined || isChangedByOtherProcess({ warnings }) || warnings.some(isAboutInterruption))
      this.#lastSeen = null;
  }

  /** True while it is unknown whether a snapshot or a fault has paused a node. No view is sent during that time. */
  get #isSnapshotStateUnknown(): boolean {
    return this.#observers?.snapshotMask?.isPauseCauseKnown === false;
  }

  #scheduleView(): void {
    if (this.isWatched || this.#observers !== null) this.#throttle.schedule(this.#getViewDemand());
  }

  /**
   * How urgently the watchers need the next view, which decides how it is throttled:
   * - `awaited` (at once): all watchers wait for a single view, and one of them is ready for it.
   * - `unused` (rarely): all watchers wait for a single view, none is ready, and the lab has not settled.
   * - `shown` (the usual rate): all other cases.
   */
  #getViewDemand(): ViewDemand {
    const watchers = [...this.#watchers];
    const hasContinuousWatcher = watchers.some(({ isReady }) => isReady === undefined);
    if (!this.isWatched || hasContinuousWatcher) return 'shown';
    if (watchers.some(({ isReady }) => isReady?.() === true)) return 'awaited';
    return this.settled ? 'shown' : 'unused';
  }

  /** Builds a view, records it, and sends it to all watchers. */
  #publishView(): void {
    this.#checkForSleep();
    if (this.#isSnapshotStateUnknown) return;
    const observations = this.#readObservations();
    const view = this.buildView(observations);
    if (view === null || this.#interruptions.isCausePending) return;
    // A view that was built without observers only has the engine's listing, and is not worth keeping.
    if (view.observed) {
      this.dependencies.recorder.recordView(view, observations?.network ?? null);
      this.#lastSeen = toLastSeen(view, this.#resources.listing);
      this.dependencies.onSummaryChange();
    }
    for (const watcher of [...this.#watchers]) watcher.onView(view);
  }
}
