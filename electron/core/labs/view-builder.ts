import { channel } from 'node:diagnostics_channel';
import type { LabView } from '../../../shared/model/lab.ts';
import { isInformationalWarning } from '../../../shared/verdict/health.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import type { Suspension } from '../../lib/suspensions.ts';
import type { Observations } from '../observers/observer.ts';
import { ProblemDebouncer } from '../observers/problem-debouncer.ts';
import { FormerMembers } from './former-members.ts';
import { InitialOutageTracker } from './initial-outages.ts';
import type { LabObserverDependencies, LabObservers } from './lab-observers.ts';
import type { LabResources } from './lab-resources.ts';
import { toLabIdField } from '../../engines/lab-id.ts';
import { buildLabView } from './lab-view.ts';
import type { NodeExitTracker } from './node-exit-tracker.ts';
import { QuoteStabiliser } from './quote-stabiliser.ts';
import type { Excuse } from './status/excuses/excuse.ts';
import { Interruptions } from './status/excuses/interruptions.ts';
import { Recovery } from './status/excuses/recovery.ts';
import { Silence } from './status/excuses/silence.ts';
import { StartAfterRestart } from './status/excuses/start-after-restart.ts';
import { runPasses } from './status/passes.ts';
import { shouldFormCluster } from '../recipes/by-hand.ts';
import { LinkChange } from './status/excuses/link-change.ts';
import { findEndingNodesExcuse } from './status/excuses/ending-nodes.ts';

/** A view, and what it was made from. */
export interface ViewSources {
  readonly view: LabView;
  readonly found: FoundResources;
  readonly observations: Observations | null;
}

/** A diagnostics channel that publishes the {@link ViewSources} of each view, from which tests record troubles. */
export const viewChannel = channel('quorate:view');

/** The current state of a lab's watch, on which a view depends. */
export interface ViewContext {
  /** Null while the lab is not observed. */
  readonly observers: LabObservers | null;
  /** The run of this backend that is changing the lab, or null. */
  readonly runId: string | null;
  readonly isDeploy: boolean;
}

interface ViewBuilderDependencies extends Pick<LabObserverDependencies, 'lab' | 'now' | 'pace'> {
  readonly exitTracker: NodeExitTracker;
}

/** Builds the successive views of one lab, and remembers what a view needs to know about the earlier ones. */
export class LabViewBuilder {
  /** Holds a warning back until its problem has persisted for a while. */
  #debouncer: ProblemDebouncer;
  /** Remembers which databases have ever been writable. An outage before that is only an unfinished setup. */
  #initialOutages = new InitialOutageTracker();
  /** Remembers which nodes have been members. If such a node is no member now, it was removed on purpose. */
  #formerMembers = new FormerMembers();
  /** Remembers the faults that have just ended, to explain the warnings that outlast them. */
  #recovery = new Recovery();
  readonly #silence = new Silence();
  readonly #linkChange = new LinkChange();
  /** Keeps the error texts that warnings quote from changing with each poll. */
  readonly #quotes = new QuoteStabiliser();
  /** Names sleep or a restart of the engine in place of the faults that they seem to be. */
  #interruptions: Interruptions;
  readonly #start: StartAfterRestart;

  /** @param onChange called when the next view would differ although no source has changed, e.g. after a timeout */
  constructor(
    private readonly dependencies: ViewBuilderDependencies,
    private readonly resources: LabResources,
    private readonly onChange: () => void,
  ) {
    this.#debouncer = new ProblemDebouncer(onChange, dependencies.pace);
    this.#start = new StartAfterRestart(dependencies.now, onChange);
    this.#interruptions = new Interruptions(this.#start, onChange);
  }

  /** Whether a warning was left out of the last view, but may still appear. */
  get holdsWarningsBack(): boolean {
    return this.#debouncer.waiting || this.#interruptions.isWaiting;
  }

  /**
   * Builds the current view from the engine's listing and the observations, and then adds its warnings. Returns null
   * if the lab has no containers or networks.
   */
  build({ observers, runId, isDeploy }: ViewContext, observations: Observations | null): LabView | null {
    const { lab, exitTracker, now } = this.dependencies;
    if (this.resources.isEmpty) return null;
    const { resources } = this;
    const { listing, nodes, links, request, recipe } = resources;
    const networks = recipe?.networks(request) ?? [];
    const labView = buildLabView({
      lab,
      resources: { ...listing, nodes },
      request,
      recipeTitle: recipe?.info.title ?? request.recipe,
      entryRole: recipe?.info.entryRole,
      connections: recipe?.info.connections,
      networkTitles: new Map(networks.map(({ role, title }) => [role, title])),
      formsCluster: shouldFormCluster(request),
      runId,
      isDeploy,
      observations,
      links,
      usage: observers?.usagePoll?.usage ?? new Map(),
      exitTracker,
      now: now(),
    });
    const plainView = { ...labView, ...toLabIdField(listing) };
    observers?.followView(plainView);
    const context = {
      resources,
      actions: recipe?.info.actions ?? [],
      observers,
      observations,
      exitTracker,
      isDeploy,
      currentAndFormerMembers: this.#formerMembers.update(observations, runId !== null),
      listExcuses: (view: LabView) => this.#listExcuses(view, observers, observations),
    };
    // In the first round with all data, a problem counts at once, so that a single inspection of the lab shows it.
    const view = this.#debouncer.runRound(
      plainView.at,
      (hasPersisted) => runPasses(plainView, { ...context, hasPersisted }),
      { hasAllData: observers?.productObserver.isSettled() === true },
    );
    viewChannel.publish({ view, found: listing, observations } satisfies ViewSources);
    return view;
  }

  /**
   * Returns the product's observations with three adjustments: quoted errors do not change with each poll, stopped
   * servers have the role and the cluster in which they would start, and an outage is marked as expected if the
   * database has never been writable. Returns null while the lab is not observed.
   */
  readObservations({ observers, runId }: ViewContext): Observations | null {
    const observations = observers?.productObserver.current() ?? null;
    if (observations === null) return null;
    const { databases, warnings } = this.#quotes.stabilise(observations, this.dependencies.now());
    // The engine needs more time to copy a file than a server needs to respond.
    const { startRoles, storedMemberships } = observers?.hasFirstResponses === true ? observers : {};
    const withRoles = startRoles?.withStartRoles(databases, this.resources.listing.nodes) ?? databases;
    // A run offers no repairs, and its guard reads the files itself. Reading them here would disturb a drill.
    const nodes = runId === null ? this.resources.listing.nodes : null;
    const withStored = storedMemberships?.withStored(withRoles, nodes) ?? withRoles;
    return {
      ...observations,
      warnings,
      databases: this.#initialOutages.markInitialOutages(withStored, runId !== null),
    };
  }

  /** To be called when the lab's resources have a new listing. */
  handleListing(): void {
    this.#start.handleListing(this.resources.listing);
  }

  /** Excuses the views from now on, until the lab is as it was before the sleep. */
  handleSleep(sleep: Suspension): void {
    this.#interruptions.handleSleep(sleep);
  }

  /** Forgets for how long each problem has persisted. */
  resetDebouncer(): void {
    this.#debouncer.close();
    this.#debouncer = new ProblemDebouncer(this.onChange, this.dependencies.pace);
  }

  /** Forgets what only holds while the lab is observed without a break. */
  endObservation(): void {
    this.resetDebouncer();
    this.#interruptions.close();
    this.#interruptions = new Interruptions(this.#start, this.onChange);
  }

  /** Forgets the past of a lab that is gone, since a new lab can get its name. */
  forgetLab(): void {
    this.#start.end();
    this.#initialOutages = new InitialOutageTracker();
    this.#formerMembers = new FormerMembers();
    this.#recovery = new Recovery();
  }

  /** A snapshot excuses the whole lab, and its pause is no fault from which the nodes would have to recover. */
  #listExcuses(view: LabView, observers: LabObservers | null, observations: Observations | null): readonly Excuse[] {
    const { listing } = this.resources;
    const { productObserver, snapshotWatch, settled = true } = observers ?? {};
    const snapshot = snapshotWatch?.findExcuse(view, productObserver?.isSettled() === true) ?? null;
    if (snapshot !== null) return [snapshot];
    const hasSuspects = observations?.unconfirmed?.some((warning) => !isInformationalWarning(warning)) === true;
    const isCertain = view.observed && settled && !hasSuspects && productObserver?.awaitsWarnings?.() !== true;
    const recovery =
      snapshotWatch?.isPauseCauseKnown === false ? null : this.#recovery.findExcuse(view, listing.nodes, isCertain);
    return [
      recovery,
      findEndingNodesExcuse(view, this.dependencies.exitTracker),
      this.#linkChange.findExcuse(view),
      this.#interruptions.findExcuse(view, listing, settled, isCertain),
      ...this.#silence.listExcuses(view),
    ].filter((excuse) => excuse !== null);
  }
}
