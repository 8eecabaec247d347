import { createContext } from 'svelte';
import { attributeFaults, isTrialKind, listUserActs, type AttributedFault } from '../../../shared/incident/acts.ts';
import { analyseFaults, formatFaultsTitle, type FaultAnalysis } from '../../../shared/incident/faults.ts';
import { getEventTime } from '../../../shared/incident/onset.ts';
import { formatWarningTitle } from '../../../shared/incident/warning-text.ts';
import type { HistoryEntry } from '../../../shared/model/history.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { WritePause, WritingView } from '../../../shared/model/writing.ts';
import { isLayoutWarning } from '../../../shared/verdict/warning-kinds.ts';
import type { Verdict } from '../../../shared/verdict/verdict-types.ts';
import { computeVerdict } from '../../../shared/verdict/verdict.ts';
import type { RepairTasks } from '../actions/repair-tasks.svelte.ts';
import type { RepairOption } from '../actions/repair.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { splitInterruptionMessage } from '../../../shared/verdict/interruption.ts';
import { labWords } from '../words.ts';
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
export interface IncidentCardModel extends FaultAnalysis {
  readonly faults: readonly AttributedFault[];
  readonly title: string;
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

/** Derives the incident (what is wrong) from the displayed view of a lab, and tracks whether its card is folded. */
export class IncidentState {
  /**
   * The user's choice to fold or unfold the card. It only applies while the screen is as crowded, or as uncrowded, as
   * when the user chose.
   */
  #foldChoice = $state.raw<{ readonly isFolded: boolean; readonly wasCrowded: boolean } | null>(null);

  #history = $state.raw<readonly HistoryEntry[]>([]);

  readonly #liveAnalysis = $derived.by(() => this.#analyse(this.lab.liveView, Infinity));

  /** The current incident, or null if nothing is wrong or a challenge conceals it. */
  readonly incident = $derived.by((): IncidentCardModel | null => {
    const { view, pastViews, recipe } = this.lab;
    const isLive = pastViews.shownTime === null;
    const analysis = isLive ? this.#liveAnalysis : this.#analyse(view, pastViews.requestedTime ?? 0);
    if (view === null || analysis === null) return null;
    const { faults, notes, notice, verdict, acts } = analysis;
    const trial = acts
      .filter(({ endedAt }) => endedAt === Infinity)
      .map(({ verb }) => verb)
      .find(isTrialKind);
    const repairs = isLive && trial === undefined ? this.repairTasks.listIncidentRepairs(verdict) : [];
    if (faults.length + notes.length === 0 && notice === null && (verdict.healthy || repairs.length === 0)) return null;
    const writePauses = isLive ? (JSON.parse(this.#writePausesJson) as readonly WritePause[]) : [];
    const writtenDatabase = recipe?.drills?.database;
    const { rows, failoverMs } = buildIncidentTimeline({ ...analysis, lab: view, writtenDatabase, writePauses });
    // A repair's `riskWarning` describes the data that it loses.
    const safeRepairs = repairs.filter(({ riskWarning }) => riskWarning === null);
    const lesson = faults.length > 0 && this.surroundings.isInWalkthrough() ? 'walkthrough' : null;
    return {
      ...analysis,
      rows,
      title: trial === undefined ? formatTitle(analysis, view, failoverMs) : words.trialTitle(trial),
      ledBy: trial === undefined ? lesson : 'trial',
      mainRepair: lesson === null ? safeRepairs[0] : undefined,
      safeRepairs,
      riskyRepairs: repairs.filter(({ riskWarning }) => riskWarning !== null),
    };
  });

  /** The outages of Keep writing. JSON compares by value, so that not every write rebuilds the card. */
  readonly #writePausesJson = $derived.by(() => {
    const { earlierPauses = [], lastPause = null, endedAt = null } = this.surroundings.getWriting() ?? {};
    // A client that was switched off during an outage has not seen its end.
    const isLastKnown = lastPause !== null && (endedAt === null || lastPause.to !== null);
    return JSON.stringify(isLastKnown ? [...earlierPauses, lastPause] : earlierPauses);
  });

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
    const warnings = view.warnings.filter((warning) => !verdict.healthy || !isLayoutWarning(warning));
    const analysis = analyseFaults({ ...view, warnings }, events);
    const acts = listUserActs(this.#history, until);
    return { ...analysis, verdict, events, acts, faults: attributeFaults(view, analysis.faults, acts, events) };
  }

  /** When the oldest present fault began, even while a past view is shown. Null if none has a known beginning. */
  get startedAt(): number | null {
    return this.#liveAnalysis?.faults[0]?.at ?? null;
  }

  /**
   * Whether only the card's title and repair button are shown. By default it is folded if the screen is crowded or the
   * lab is healthy.
   */
  get isFolded(): boolean {
    const isCrowded = this.surroundings.isCrowded();
    if (this.#foldChoice?.wasCrowded === isCrowded) return this.#foldChoice.isFolded;
    return isCrowded || this.incident?.verdict.healthy === true;
  }

  setFolded(isFolded: boolean): void {
    this.#foldChoice = { isFolded, wasCrowded: this.surroundings.isCrowded() };
  }

  /** Returns the number of a node's fault, counted from 1, or null if it has none. */
  findFaultNumber(node: string): number | null {
    const index = this.incident?.faults.findIndex(({ nodes }) => nodes.includes(node)) ?? -1;
    return index < 0 ? null : index + 1;
  }

  /**
   * Forgets the user's choice when the incident ends, so that the next incident starts with the default. Call it in an
   * `$effect`.
   */
  readonly resetFoldChoiceAfterIncident = (): void => {
    if (this.incident === null) this.#foldChoice = null;
  };
}

function formatTitle(
  { faults, notice, notes: [note], verdict }: Pick<IncidentCardModel, 'faults' | 'notice' | 'notes' | 'verdict'>,
  { nodes }: LabView,
  failoverMs: number | null,
): string {
  const state = formatFaultsTitle(faults, nodes);
  // The title of a warning is a sentence of its own, which the card then leaves out of the warning.
  if (failoverMs !== null && faults[0]?.kind !== 'warning') return words.titleWithFailover(state, failoverMs);
  if (faults.length > 0) return state;
  if (notice !== null) return splitInterruptionMessage(notice).title;
  return note !== undefined && verdict.healthy ? formatWarningTitle(note) : verdict.text;
}

/** The Svelte context with the incident state. lab.svelte sets it, and its descendants call `getIncident()`. */
export const [getIncident, setIncident, hasIncident] = createContext<IncidentState>();
