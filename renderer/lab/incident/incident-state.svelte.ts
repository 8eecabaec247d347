import { createContext } from 'svelte';
import { attributeFaults, isTrialKind, listUserActs } from '../../../shared/incident/acts.ts';
import { analyseFaults, type FaultAnalysis } from '../../../shared/incident/faults.ts';
import { getEventTime } from '../../../shared/incident/onset.ts';
import type { StoryFault } from '../../../shared/incident/story-faults.ts';
import { advanceStory, getEnd, type Story } from '../../../shared/incident/story.ts';
import type { HistoryEntry } from '../../../shared/model/history.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { WritingView } from '../../../shared/model/writing.ts';
import { hasTrait } from '../../../shared/model/warning.ts';
import { findInterruption } from '../../../shared/verdict/interruption.ts';
import type { Verdict } from '../../../shared/verdict/verdict-types.ts';
import { computeVerdict } from '../../../shared/verdict/verdict.ts';
import type { RepairTasks } from '../actions/repair-tasks.svelte.ts';
import type { RepairOption } from '../actions/repair.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { labWords } from '../words.ts';
import { buildCardTitle, type CardTitle } from './card-title.ts';
import { KnownTimeouts, listFailoverWaits, type FailoverWait } from './running-timer.ts';
import { storyByLab } from './story-by-lab.ts';
import { buildIncidentTimeline, type TimelineRow } from './timeline.ts';

const words = labWords.incident;

/** What else on the lab screen the card depends on. All functions are reactive. */
interface IncidentSurroundings {
  /** Whether a pane, the Network view, a drill or the side panel needs the space. */
  isCrowded(): boolean;
  isInWalkthrough(): boolean;
  /** Null if Keep writing was never on. */
  getWriting(): WritingView | null;
}

/** The content of the incident card: the faults, their timeline, and the repairs. */
export interface IncidentCardModel extends FaultAnalysis, CardTitle {
  /** In a story, these include the faults that have ended. */
  readonly faults: readonly StoryFault[];
  /** Null for a past view, a notice, and the faults of a trial or another run. */
  readonly story: Story | null;
  readonly waits: readonly FailoverWait[];
  readonly verdict: Verdict;
  readonly rows: readonly TimelineRow[];
  /** What is in charge of the lab's faults, so that the card must not invite a repair. */
  readonly ledBy: 'trial' | 'walkthrough' | null;
  /** The repair of the main button, which is the first safe one. */
  readonly mainRepair: RepairOption | undefined;
  /** The repairs that lose no data, best first. A past view has no repairs. */
  readonly safeRepairs: readonly RepairOption[];
  readonly riskyRepairs: readonly RepairOption[];
}

/** Follows a lab's incident from its first fault to its recovery, and tracks whether its card is folded. */
export class IncidentState {
  /**
   * The user's choice to fold or unfold the card. It only applies while the screen is as crowded, or as uncrowded, as
   * when the user chose.
   */
  #foldChoice = $state.raw<{ readonly isFolded: boolean; readonly wasCrowded: boolean } | null>(null);

  #history = $state.raw<readonly HistoryEntry[]>([]);

  readonly #liveAnalysis = $derived.by(() => this.#analyse(this.lab.liveView, Infinity));

  readonly #canSomeClientWrite = $derived.by(
    () => this.surroundings.getWriting()?.clients.some(({ writes }) => writes === 'acknowledged') === true,
  );

  readonly #timeouts = new KnownTimeouts();

  #dismissedStoryAt = $state<number | null>(null);

  readonly #story = $derived.by(() => {
    const { liveView: view, name } = this.lab;
    const stored = storyByLab.get(name) ?? null;
    const previous = stored?.startedAt === this.#dismissedStoryAt ? null : stored;
    if (view === null) return null;
    const analysis = this.#liveAnalysis;
    const now = previous === null || previous.phase === 'recovered' ? view.at : Math.max(view.at, this.lab.presentTime);
    const writing = this.surroundings.getWriting();
    const next = analysis && advanceStory(previous, { ...analysis, view, writing, now });
    // An equal story keeps its identity, so that not every write rebuilds the card.
    const story = JSON.stringify(next) === JSON.stringify(previous) ? previous : next;
    storyByLab.set(name, story);
    return story;
  });

  /** The current incident, or null if there is nothing to tell or a challenge conceals it. */
  readonly incident = $derived.by((): IncidentCardModel | null => {
    const { view, pastViews, recipe } = this.lab;
    const isLive = pastViews.shownTime === null;
    const liveStory = this.#story;
    const analysis = isLive ? this.#liveAnalysis : this.#analyse(view, pastViews.requestedTime ?? 0);
    if (view === null || analysis === null) return null;
    const { notes, notice, verdict, acts, events } = analysis;
    const viewWithTimeouts = isLive ? this.#timeouts.complete(view) : view;
    const trial = acts
      .filter(({ endedAt }) => endedAt === Infinity)
      .map(({ verb }) => verb)
      .find(isTrialKind);
    const offersRepairs = isLive && trial === undefined && liveStory?.phase !== 'recovering';
    // The card with the steps has the way out of a failed join.
    const isJoinMistake = view.forming?.mistake !== undefined && analysis.faults.length === 0;
    const offered = offersRepairs && !isJoinMistake ? this.repairTasks.listIncidentRepairs(verdict) : [];
    // "Recovered" must not hide what is wrong now, even if that begins no story.
    const hasNews =
      analysis.faults.length > 0 || findInterruption(view) !== null || (!verdict.healthy && offered.length > 0);
    const story = isLive && !(liveStory?.phase === 'recovered' && hasNews) ? liveStory : null;
    const faults = story?.faults ?? analysis.faults;
    const isRepaired = story !== null && story.phase !== 'fault';
    const repairs = isRepaired ? [] : offered;
    if (faults.length + notes.length === 0 && notice === null && (verdict.healthy || repairs.length === 0)) return null;
    const writtenDatabase = recipe?.drills?.database;
    const end = story === null ? Infinity : getEnd(story);
    const rows = buildIncidentTimeline({
      lab: view,
      faults,
      acts: acts.filter(({ at }) => at <= end),
      events: events.filter((event) => getEventTime(event) <= end),
      writtenDatabase,
      writePauses: story?.client?.outages ?? [],
      gaps: story?.gaps ?? [],
    });
    // A repair's `riskWarning` describes the data that it loses.
    const safeRepairs = repairs.filter(({ riskWarning }) => riskWarning === null);
    const lesson = analysis.faults.length > 0 && this.surroundings.isInWalkthrough() ? 'walkthrough' : null;
    const title = buildCardTitle(view, analysis, story, () => this.lab.tickTime, this.#canSomeClientWrite);
    return {
      ...analysis,
      ...(trial === undefined || isRepaired ? title : { title: words.trialTitle(trial), subtitle: null }),
      faults,
      story,
      rows,
      waits: listFailoverWaits(viewWithTimeouts, analysis.faults, events, writtenDatabase),
      ledBy: trial === undefined || isRepaired ? lesson : 'trial',
      mainRepair: lesson === null ? safeRepairs[0] : undefined,
      safeRepairs,
      riskyRepairs: repairs.filter(({ riskWarning }) => riskWarning !== null),
    };
  });

  readonly #startedStoryAt = $derived.by(() => this.#story?.startedAt ?? null);
  readonly #hasIncident = $derived(this.incident !== null);

  constructor(
    private readonly lab: LabState,
    private readonly repairTasks: RepairTasks,
    private readonly surroundings: IncidentSurroundings,
  ) {}

  /** Subscribes to the command history, and returns the function that unsubscribes. Call it in an `$effect`. */
  readonly watch = (): (() => void) =>
    this.lab.client.subscribe('history', { lab: this.lab.name }, ({ entries }) => (this.#history = entries));

  /** Finds the faults of a view, and their causes in the events and the command history up to a time. */
  #analyse(view: LabView | null, until: number) {
    if (view === null || view.concealed === true) return null;
    const events = until === Infinity ? this.lab.events : this.lab.events.filter((one) => getEventTime(one) <= until);
    const verdict = computeVerdict(view, view.at);
    // How a healthy lab was built is no incident. The headline and the canvas show it.
    const warnings = view.warnings.filter((warning) => !verdict.healthy || !hasTrait(warning, 'layout'));
    const analysis = analyseFaults({ ...view, warnings }, events);
    const acts = listUserActs(this.#history, until);
    return { ...analysis, verdict, events, acts, faults: attributeFaults(view, analysis.faults, acts, events) };
  }

  /** When the incident's first fault began, even while a past view is shown. Null if that is not known. */
  get startedAt(): number | null {
    return (this.#story ?? this.#liveAnalysis)?.faults[0]?.at ?? null;
  }

  /**
   * Whether only the card's title and repair button are shown. By default it is folded if the screen is crowded, or
   * a healthy lab only has a notice.
   */
  get isFolded(): boolean {
    const isCrowded = this.surroundings.isCrowded();
    if (this.#foldChoice?.wasCrowded === isCrowded) return this.#foldChoice.isFolded;
    return isCrowded || (this.incident?.story === null && this.incident.verdict.healthy);
  }

  setFolded(isFolded: boolean): void {
    this.#foldChoice = { isFolded, wasCrowded: this.surroundings.isCrowded() };
  }

  /** Closes the card of an incident from which the lab has recovered. */
  dismiss(): void {
    this.#dismissedStoryAt = this.#story?.startedAt ?? null;
  }

  /** Returns the number of a node's present fault, counted from 1, or null if it has none. */
  findFaultNumber(node: string): number | null {
    const index =
      this.incident?.faults.findIndex(
        ({ nodes, returned = [], endedAt }) =>
          endedAt === undefined && nodes.includes(node) && !returned.includes(node),
      ) ?? -1;
    return index < 0 ? null : index + 1;
  }

  /**
   * Forgets the user's choice when the incident ends or another begins, so that each starts with the default. Call it
   * in an `$effect`.
   */
  readonly resetFoldChoiceAfterIncident = (): void => {
    if (this.#startedStoryAt !== null || !this.#hasIncident) this.#foldChoice = null;
  };
}

/** The Svelte context with the incident state. lab.svelte sets it, and its descendants call `getIncident()`. */
export const [getIncident, setIncident, hasIncident] = createContext<IncidentState>();
