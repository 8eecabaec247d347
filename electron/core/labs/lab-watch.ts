import { channel } from 'node:diagnostics_channel';
import type { WireError } from '../../../shared/errors.ts';
import type { LabView, Millis, Warning } from '../../../shared/model/lab.ts';
import type { LogicalNetwork } from '../../../shared/network/network.ts';
import { isChangedElsewhere } from '../../../shared/verdict/elsewhere.ts';
import { noLinks } from '../../../shared/verdict/known-links.ts';
import type { Endings } from './endings.ts';
import type { Found, FoundNode } from '../../engines/found.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { FirstWrites } from './first-writes.ts';
import { linksOf, withTimeoutFactor } from './found-links.ts';
import { HealedLinks } from './healed-links.ts';
import { labelledRequest, labView } from './lab-view.ts';
import { lastSeenOf, stillKnown, type LastSeen } from './last-seen.ts';
import { withLostContainers } from './lost-containers.ts';
import type { Observations, Observer } from '../observers/observer.ts';
import type { Recipe } from '../recipes/recipe.ts';
import { FormerMembers } from './former-members.ts';
import { OpenRunWatch } from './open-run-watch.ts';
import type { Recorder } from './recorder.ts';
import { activeByFiles } from '../recipes/active-by-files.ts';
import { StartRoles } from './start-roles.ts';
import { SteadyQuotes } from './steady-quotes.ts';
import { subnetsOf } from '../../engines/subnets.ts';
import { UsagePoll } from './usage-poll.ts';
import { ViewPace, type ViewUse } from './view-pace.ts';
import { knownRecipeOf, type Catalogue } from '../recipes/catalogue.ts';
import { takeTitle } from '../../../shared/model/snapshot.ts';
import { Lasting } from '../observers/lasting.ts';
import { FailedRepairs, type WatchHistory } from './failed-repairs.ts';
import { withMissingWarnings } from './missing-warnings.ts';
import { SnapshotCalm, type Taking } from './snapshot-calm.ts';

export interface Watcher {
  readonly onView: (view: LabView) => void;
  readonly onEnd: (error: WireError | null) => void;
  /** Whether it needs the processor and memory usage of the nodes. */
  readonly usage: boolean;
  /** See `SettleOptions.once`. */
  readonly once?: boolean;
  /** For a watcher that only needs one view: whether that view can be made now. */
  readonly awaits?: () => boolean;
}

/** What this and other processes have noted about labs. Views only show what is given. */
export interface LabRecords {
  /** The warning about a trial or another change of a lab that has not ended. */
  readonly openRun?: (lab: string) => Promise<Warning | null>;
  readonly beingTaken?: (lab: string) => Promise<Taking | null>;
  readonly watchHistory?: (lab: string, ...rest: Parameters<WatchHistory>) => () => void;
}

/** What views need to know about a run that begins or ends. */
export interface RunFacts {
  readonly isDeploy?: boolean;
  /** The nodes that it has removed. The listing without them can arrive later. */
  readonly removed?: readonly string[];
}

export interface LabWatchParts {
  readonly lab: string;
  readonly engine: NodeAccess;
  readonly recipes: Catalogue;
  readonly endings: Endings;
  readonly recorder: Recorder;
  readonly now: () => Millis;
  readonly records: LabRecords;
  /** Called when the lab's entry in lists may have changed. */
  readonly onSummary: () => void;
}

/** A view, and what it was made from. */
export interface ViewSources {
  readonly view: LabView;
  readonly found: Found;
  readonly observations: Observations | null;
}

/** Publishes the {@link ViewSources} of each view, from which tests record troubles. */
export const viewChannel = channel('quorate:view');

/** Milliseconds that observers stay open without a watcher, so that switching between two pages of a lab does not restart them. */
const linger = 5000;

/** One lab: runs its observers while it has watchers, and sends them its views. */
export class LabWatch {
  readonly #watchers = new Set<Watcher>();
  #found: Found = { nodes: [], networks: [], missing: [] };
  #lostNodes: readonly FoundNode[] = [];
  #links = noLinks;
  #runId: string | null = null;
  #hasExisted = false;
  #isDeploy = false;
  #recipe: Recipe | undefined;
  #observer: Observer | null = null;
  #usage: UsagePoll | null = null;
  #startRoles: StartRoles | null = null;
  #removed: readonly string[] = [];
  /** Null during a run, which knows about proofs and experiments itself. */
  #openRuns: OpenRunWatch | null = null;
  #calm: SnapshotCalm | null = null;
  #failed: FailedRepairs | null = null;
  #lasting = new Lasting(() => this.#changed());
  #lastSeen: LastSeen | null = null;
  #firstWrites = new FirstWrites();
  #formerMembers = new FormerMembers();
  readonly #healed = new HealedLinks();
  readonly #quotes = new SteadyQuotes();
  readonly #pace = new ViewPace(() => this.#push());
  #closeTimer: NodeJS.Timeout | null = null;

  constructor(private readonly parts: LabWatchParts) {}

  get runId(): string | null {
    return this.#runId;
  }

  /** Whether the engine has ever listed the lab, or a run has worked on it. */
  get hasExisted(): boolean {
    return this.#hasExisted;
  }

  get watched(): boolean {
    return this.#watchers.size > 0;
  }

  get lastSeen(): LastSeen | null {
    return this.#lastSeen === null || this.#observer !== null
      ? this.#lastSeen
      : stillKnown(this.#lastSeen, this.#found);
  }

  /** Null if the lab has none, or is not observed. */
  get network(): LogicalNetwork | null {
    return this.#observer?.current().network ?? null;
  }

  /** True once every source has answered or was given up. Also true if there is nothing to observe. */
  get settled(): boolean {
    const parts = [this.#openRuns, this.#startRoles, this.#failed];
    return (this.#observer?.settled() ?? true) && parts.every((part) => part?.settled !== false);
  }

  /** Those of its observers, without secrets. */
  get productWarnings(): readonly Warning[] {
    return this.#observations()?.warnings ?? [];
  }

  /** True while a warning that the last view lacks may still come. */
  get awaitsWarnings(): boolean {
    return this.#observer?.awaitsWarnings?.() === true || this.#lasting.waiting;
  }

  setRun(runId: string | null, { isDeploy = false, removed = [] }: RunFacts = {}): void {
    this.#runId = runId;
    this.#hasExisted = true;
    this.#isDeploy = isDeploy;
    this.#removed = removed;
    // Nodes removed by a run are not reported as lost.
    this.#lostNodes = [];
    this.#followOpenRuns(null);
    this.#changed();
  }

  setFound(found: Found): void {
    const names = new Set(found.nodes.map((node) => node.node));
    const isLost = ({ node }: { readonly node: string }) => !names.has(node) && !this.#removed.includes(node);
    const lost = this.#runId === null && this.watched ? this.#all().filter(isLost) : [];
    this.#removed = this.#removed.filter((node) => names.has(node));
    this.#lostNodes = lost.map((node) => ({ ...node, state: 'gone' as const, attached: [] }));
    this.#found = found;
    this.#hasExisted ||= found.nodes.length + found.networks.length > 0;
    const { lab, recipes } = this.parts;
    const recipe = knownRecipeOf(recipes, labelledRequest(lab, found), found);
    this.#recipe = recipe;
    this.#links = linksOf(found, recipe?.info.entryRole);
    this.#openRuns?.look();
    if (this.watched || this.#observer !== null) this.#observe();
    this.#changed();
  }

  add(watcher: Watcher): () => void {
    this.#watchers.add(watcher);
    if (this.#closeTimer !== null) clearTimeout(this.#closeTimer);
    this.#closeTimer = null;
    this.#observe();
    const view = this.#calm?.isKnown === false ? null : this.view();
    if (view !== null) watcher.onView(view);
    return () => {
      if (!this.#watchers.delete(watcher) || this.watched) return;
      this.#closeTimer = setTimeout(() => this.#closeObservers(), watcher.once === true ? 0 : linger);
      this.#closeTimer.unref();
    };
  }

  /** Null if the lab has no containers or networks. */
  view(observations = this.#observations()): LabView | null {
    const { lab, endings, now } = this.parts;
    if (this.#found.nodes.length + this.#found.networks.length === 0) return null;
    const request = labelledRequest(lab, this.#found);
    const recipe = this.#recipe;
    const networks = recipe?.networks(request) ?? [];
    const seen = labView({
      lab,
      found: { ...this.#found, nodes: this.#all() },
      request,
      recipeTitle: recipe?.info.title ?? request.recipe,
      entryRole: recipe?.info.entryRole,
      connections: recipe?.info.connections,
      networkTitles: new Map(networks.map(({ role, title }) => [role, title])),
      forms: recipe?.formsCluster?.(request) ?? true,
      runId: this.#runId,
      isDeploy: this.#isDeploy,
      observations,
      links: this.#links,
      wereMembers: this.#formerMembers.of(observations, this.#runId !== null),
      usage: this.#usage?.usage ?? new Map(),
      endings,
      now: now(),
    });
    const view = this.#healed.explain(this.#openRuns?.mark(seen) ?? seen);
    const roles = networks.map(({ role }) => role);
    const subnets = recipe?.upgrade === undefined ? null : subnetsOf(this.#found, roles);
    const completed = this.#completed(subnets === null ? view : withLostContainers(view, this.#found, subnets));
    viewChannel.publish({ view: completed, found: this.#found, observations } satisfies ViewSources);
    return completed;
  }

  /** Tells all watchers that the lab is gone, and closes its observers. */
  end(error: WireError | null): void {
    const watchers = [...this.#watchers];
    this.#watchers.clear();
    this.#lostNodes = [];
    this.#firstWrites = new FirstWrites();
    this.#formerMembers = new FormerMembers();
    this.#closeObservers();
    for (const watcher of watchers) watcher.onEnd(error);
  }

  close(): void {
    this.#watchers.clear();
    this.#closeObservers();
  }

  /** What holds for the views of every recipe. */
  #completed(view: LabView): LabView {
    const isComplete = this.#observer?.settled() === true;
    const actions = this.#recipe?.info.actions ?? [];
    const warned = this.#lasting.round(view.at, (lasts) => withMissingWarnings(view, actions, lasts), { isComplete });
    const advised = this.#failed?.mark(warned) ?? warned;
    return this.#calm?.mark(advised, isComplete) ?? advised;
  }

  #observations(): Observations | null {
    const observations = this.#observer?.current() ?? null;
    if (observations === null) return null;
    const { databases, warnings } = this.#quotes.of(observations, this.parts.now());
    const withRoles = this.#startRoles?.mark(databases, this.#found.nodes) ?? databases;
    return { ...observations, warnings, databases: this.#firstWrites.mark(withRoles, this.#runId !== null) };
  }

  #all(): readonly FoundNode[] {
    return this.#lostNodes.length === 0 ? this.#found.nodes : [...this.#found.nodes, ...this.#lostNodes];
  }

  #observe(): void {
    const { lab, engine, recorder, now } = this.parts;
    if (this.#found.nodes.length === 0) return;
    const request = labelledRequest(lab, this.#found);
    const onChange = () => this.#changed();
    if (this.#observer === null) {
      const recipe = this.#recipe;
      if (recipe === undefined) return;
      recorder.observing(lab, true);
      this.#observer = recipe.observe({ request, engine, now, onChange, links: () => this.#links });
      if (recipe.startsActive !== undefined)
        this.#startRoles = new StartRoles((id) => activeByFiles(engine, recipe, id), onChange);
      this.#followOpenRuns();
      this.#followRecords();
    }
    this.#calm?.follow(this.#found.nodes);
    if (this.#usage === null && [...this.#watchers].some(({ usage }) => usage))
      this.#usage = new UsagePoll({ engine, now, onChange });
    this.#usage?.nodes(this.#found.nodes);
    this.#observer.nodes(withTimeoutFactor(this.#all(), this.#links));
  }

  #followOpenRuns(assumed?: null): void {
    const openRun = this.parts.records.openRun?.bind(null, this.parts.lab);
    this.#openRuns?.close();
    const isWanted = openRun !== undefined && this.#observer !== null && this.#runId === null;
    this.#openRuns = isWanted ? new OpenRunWatch(openRun, () => this.#changed(), assumed) : null;
    this.#openRuns?.look();
  }

  #followRecords(): void {
    const { lab, records, recorder, now } = this.parts;
    const { beingTaken, watchHistory } = records;
    const onChange = () => this.#changed();
    const onTaking = (action: 'start' | 'end', { name, since, isOwnRun }: Taking) => {
      const attributes = { kind: 'take-snapshot', snapshot: name, ...(action === 'end' ? { state: 'done' } : {}) };
      const event = { type: 'run', action, actor_id: name, actor_name: takeTitle(lab, name), attributes } as const;
      if (!isOwnRun) recorder.add(lab, event, action === 'start' ? since : now());
    };
    if (beingTaken !== undefined)
      this.#calm = new SnapshotCalm({ ask: () => beingTaken(lab), onChange, onTaking, now });
    if (watchHistory !== undefined) this.#failed = new FailedRepairs(watchHistory.bind(null, lab), onChange);
  }

  #closeObservers(): void {
    this.#pace.cancel();
    if (this.#closeTimer !== null) clearTimeout(this.#closeTimer);
    this.#closeTimer = null;
    if (this.#observer === null) return;
    this.#observer.close();
    for (const part of [this.#usage, this.#calm, this.#failed, this.#lasting]) part?.close();
    this.#calm = this.#failed = null;
    this.#lasting = new Lasting(() => this.#changed());
    this.#observer = null;
    this.#usage = null;
    this.#startRoles = null;
    // The end of a snapshot or of another process's run would never be seen.
    if (this.#lastSeen?.saving !== undefined || isChangedElsewhere(this.#lastSeen ?? {})) this.#lastSeen = null;
    this.#followOpenRuns();
    this.parts.recorder.observing(this.parts.lab, false);
  }

  #changed(): void {
    if (this.watched || this.#observer !== null) this.#pace.changed(this.#use());
  }

  #use(): ViewUse {
    const watchers = [...this.#watchers];
    if (!this.watched || watchers.some(({ awaits }) => awaits === undefined)) return 'shown';
    if (watchers.some(({ awaits }) => awaits?.() === true)) return 'awaited';
    return this.settled ? 'shown' : 'unused';
  }

  #push(): void {
    if (this.#calm?.isKnown === false) return;
    const observations = this.#observations();
    const view = this.view(observations);
    if (view === null) return;
    if (view.observed) {
      this.parts.recorder.view(view, observations?.network ?? null);
      this.#lastSeen = lastSeenOf(view, this.#found);
      this.parts.onSummary();
    }
    for (const watcher of [...this.#watchers]) watcher.onView(view);
  }
}
