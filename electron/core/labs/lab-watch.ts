import type { WireError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { LogicalNetwork } from '../../../shared/network/network.ts';
import { isChangedByOtherProcess } from '../../../shared/verdict/other-process.ts';
import type { NodeExitTracker } from './node-exit-tracker.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { LabObservers, type LabObserverDependencies } from './lab-observers.ts';
import { LabResources } from './lab-resources.ts';
import { toLastSeen, dropStaleObservations, type LastSeen } from './last-seen.ts';
import { getViewDemand, type LabWatcher } from './lab-watcher.ts';
import { LabViewBuilder, type ViewContext } from './view-builder.ts';
import { ViewThrottle } from './view-throttle.ts';
import type { Catalogue } from '../recipes/catalogue.ts';
import { suspensions, type Suspension } from '../../lib/suspensions.ts';
import { isAboutInterruption } from '../../../shared/verdict/interruption.ts';
import type { Recipe } from '../recipes/recipe.ts';
import { Pace } from '../../lib/pace.ts';
import { fingerprintState } from './state-fingerprint.ts';

/** What views need to know about a run that begins or ends. */
export interface RunFacts {
  readonly isDeploy?: boolean;
  /** The nodes that the run has removed. The engine's listing may still contain them for a moment. */
  readonly removedNodes?: readonly string[];
}

export interface LabWatchDependencies extends Omit<LabObserverDependencies, 'pace'> {
  readonly recipes: Catalogue;
  readonly exitTracker: NodeExitTracker;
  /** Called when the lab's entry in lists may have changed. */
  readonly onSummaryChange: () => void;
  /** Called after the computer has slept, when the listing may be out of date. */
  readonly onWake?: () => void;
}

/**
 * How long observers stay open without a watcher, so that switching between two pages of a lab does not restart them.
 */
const lingerMs = 5000;

/**
 * Manages the observation of one lab: runs its observers while it has watchers (subscribers), and sends them the
 * views that its `LabViewBuilder` builds. Three things count as a change: a new listing from the engine, the start or
 * end of a run, and a report from an observer. After a change and a throttling delay, `#publishView` records and sends
 * a view.
 * Besides the product's observer, the observers include small helpers. One of them polls for an *open run*: a run that
 * another process has in progress, or that was interrupted. Views get a warning about such a run.
 */
export class LabWatch {
  readonly #watchers = new Set<LabWatcher>();
  readonly #resources: LabResources;
  readonly #views: LabViewBuilder;
  readonly #pace = new Pace(() => this.#scheduleView());
  #stateFingerprint = '';
  #runId: string | null = null;
  #hasExisted = false;
  #isDeploy = false;
  #observers: LabObservers | null = null;
  /** The part of the last observed view that the list of labs shows. */
  #lastSeen: LastSeen | null = null;
  readonly #throttle = new ViewThrottle(() => this.#publishView());
  #closeTimer: NodeJS.Timeout | null = null;
  /** The last sleep of the computer that the observers know about. */
  #lastSleep: Suspension | null = null;
  #stopWatchingForSleep: () => void = () => {};

  constructor(private readonly dependencies: LabWatchDependencies) {
    this.#resources = new LabResources(dependencies.lab, dependencies.recipes);
    this.#views = new LabViewBuilder({ ...dependencies, pace: this.#pace }, this.#resources, () =>
      this.#scheduleView(),
    );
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
    return !this.#pace.isCatchingUp && (this.#observers?.settled ?? true);
  }

  /** The warnings of the product's observer, without secrets. */
  get productWarnings(): readonly Warning[] {
    return this.#views.readObservations(this.#viewContext)?.warnings ?? [];
  }

  /** True while a warning or evidence that is not in the last view may still appear. */
  get hasPendingWarnings(): boolean {
    const { productObserver, evidence, formingWatch } = this.#observers ?? {};
    return (
      productObserver?.awaitsWarnings?.() === true ||
      this.#views.holdsWarningsBack ||
      evidence?.isPending === true ||
      formingWatch?.awaitsArrival === true
    );
  }

  /** Whether another process is changing the lab. Null while that is being found out. */
  get isChangedByOtherProcess(): boolean | null {
    const openRunWatch = this.#observers?.openRunWatch ?? null;
    return openRunWatch === null ? false : openRunWatch.isChangedByOtherProcess;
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
    this.#choosePace();
    this.#scheduleView();
  }

  /** Takes the engine's latest listing of the lab's containers and networks. */
  setListing(found: FoundResources): void {
    // While the lab is watched and has no run, a node that vanishes from the listing stays in views, as `gone`.
    this.#resources.update(found, { keepsLostNodes: this.#runId === null && this.isWatched });
    this.#views.handleListing();
    this.#hasExisted ||= !this.#resources.isEmpty;
    this.#observers?.openRunWatch?.poll();
    this.#pace.hurry();
    if (this.isWatched || this.#observers !== null) this.#observe();
    this.#scheduleView();
  }

  /** Adds a watcher, and sends it the current view. Returns a function that removes the watcher. */
  subscribe(watcher: LabWatcher): () => void {
    this.#watchers.add(watcher);
    if (this.#closeTimer !== null) clearTimeout(this.#closeTimer);
    this.#closeTimer = null;
    this.#choosePace();
    this.#observe();
    this.#checkForSleep();
    const view = this.#isSnapshotStateUnknown ? null : this.buildView();
    if (view !== null) this.#sendView(watcher, view);
    return () => {
      if (!this.#watchers.delete(watcher)) return;
      this.#choosePace();
      if (this.isWatched) return;
      this.#closeTimer = setTimeout(() => this.#closeObservers(), watcher.needsOneView === true ? 0 : lingerMs);
      this.#closeTimer.unref();
    };
  }

  /** Builds the current view. Returns null if the lab has no containers or networks. */
  buildView(observations = this.#views.readObservations(this.#viewContext)): LabView | null {
    return this.#views.build(this.#viewContext, observations);
  }

  /** Tells all watchers that the lab is gone, and closes its observers. */
  end(error: WireError | null): void {
    const watchers = [...this.#watchers];
    this.#watchers.clear();
    this.#resources.forgetLostNodes();
    this.#views.forgetLab();
    this.#closeObservers();
    for (const watcher of watchers) watcher.onEnd(error);
  }

  close(): void {
    this.#watchers.clear();
    this.#views.forgetLab();
    this.#closeObservers();
  }

  get #viewContext(): ViewContext {
    return { observers: this.#observers, runId: this.#runId, isDeploy: this.#isDeploy };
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
    const watchers = [...this.#watchers];
    this.#observers.followNodes({
      needsUsage: watchers.some(({ needsUsage }) => needsUsage),
      needsEvidence: watchers.some(({ needsEvidence = true }) => needsEvidence),
    });
  }

  #openObservers(recipe: Recipe): LabObservers {
    const dependencies = { ...this.dependencies, pace: this.#pace };
    const observers = new LabObservers(dependencies, this.#resources, recipe, () => this.#scheduleView());
    observers.followOpenRuns(this.#runId);
    return observers;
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
    this.#views.handleSleep(sleep);
    this.dependencies.recorder.recordSleep(this.dependencies.lab, sleep);
    this.dependencies.onWake?.();
    // The waits of a run rely on what the observers remember, such as the last role of a node that is down.
    if (this.#runId !== null) return;
    this.#observers.close();
    this.#views.resetDebouncer();
    this.#observers = this.#openObservers(recipe);
    this.#observe();
  }

  #closeObservers(): void {
    this.#throttle.cancel();
    if (this.#closeTimer !== null) clearTimeout(this.#closeTimer);
    this.#closeTimer = null;
    this.#pace.setReduced(false);
    if (this.#observers === null) return;
    this.#observers.close();
    this.#observers = null;
    this.dependencies.recorder.setObserving(this.dependencies.lab, false);
    this.#stopWatchingForSleep();
    this.#views.endObservation();
    // Without observers, the end of a snapshot or of a run would never be noticed, so forget that state. The same goes
    // for an interruption.
    const { snapshotPause, warnings = [] } = this.#lastSeen ?? {};
    const hasRun = this.#runId !== null || isChangedByOtherProcess({ warnings });
    if (snapshotPause !== undefined || hasRun || warnings.some(isAboutInterruption)) this.#lastSeen = null;
  }

  /** True while it is unknown whether a snapshot or a fault has paused a node. No view is sent during that time. */
  get #isSnapshotStateUnknown(): boolean {
    return this.#observers?.snapshotWatch?.isPauseCauseKnown === false;
  }

  /** Without a watcher, the pace stays as it is until the observers close. */
  #choosePace(): void {
    if (!this.isWatched) return;
    const isAllowed = [...this.#watchers].every(({ allowsReducedPace }) => allowsReducedPace === true);
    this.#pace.setReduced(isAllowed && this.#runId === null);
  }

  #sendView(watcher: LabWatcher, view: LabView): void {
    if (watcher.needsCurrentViews !== true || !this.#pace.isCatchingUp) watcher.onView(view);
  }

  #scheduleView(): void {
    if (this.isWatched || this.#observers !== null)
      this.#throttle.schedule(getViewDemand([...this.#watchers], () => this.settled));
  }

  /** Builds a view, records it, and sends it to all watchers. */
  #publishView(): void {
    this.#checkForSleep();
    if (this.#isSnapshotStateUnknown) return;
    // As during a run of this backend, a node that vanishes was removed on purpose.
    if (this.#resources.hasLostNodes && this.isChangedByOtherProcess === true) {
      this.#resources.forgetLostNodes();
      this.#observe();
    }
    const observations = this.#views.readObservations(this.#viewContext);
    const view = this.buildView(observations);
    if (view === null) return;
    const previousFingerprint = this.#stateFingerprint;
    this.#stateFingerprint = fingerprintState(view);
    if (this.#stateFingerprint !== previousFingerprint) this.#pace.hurry();
    // A view that was built without observers only has the engine's listing, and is not worth keeping.
    if (view.observed) {
      this.dependencies.recorder.recordView(view, observations?.network ?? null);
      this.#lastSeen = toLastSeen(view, this.#resources.listing);
      this.dependencies.onSummaryChange();
    }
    for (const watcher of [...this.#watchers]) this.#sendView(watcher, view);
  }
}
