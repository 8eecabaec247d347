import { createContext } from 'svelte';
import { analyseFaults, formatFaultsTitle, type FaultAnalysis } from '../../../shared/incident/faults.ts';
import { listIncidentRisks } from '../../../shared/incident/risks.ts';
import { getFirstSentence } from '../../../shared/incident/warning-text.ts';
import type { Verdict } from '../../../shared/verdict/verdict-types.ts';
import { computeVerdict } from '../../../shared/verdict/verdict.ts';
import type { RepairTasks } from '../actions/repair-tasks.svelte.ts';
import type { RepairOption } from '../actions/repair.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { findInterruption, splitInterruptionMessage } from '../../../shared/verdict/interruption.ts';

/** The content of the incident card: the faults, the headline, the risks and the repairs. */
export interface IncidentCardModel extends FaultAnalysis {
  readonly title: string;
  readonly verdict: Verdict;
  readonly risks: readonly string[];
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

  /** The current incident, or null if nothing is wrong or a challenge conceals it. */
  readonly incident = $derived.by((): IncidentCardModel | null => {
    const { view, events, pastViews } = this.lab;
    if (view === null || view.concealed === true) return null;
    const verdict = computeVerdict(view, view.at);
    const { faults, explainedWarnings, notes, notice } = analyseFaults(view, events);
    const isLive = pastViews.shownTime === null;
    const repairs = isLive ? this.repairTasks.listIncidentRepairs(verdict) : [];
    if (faults.length + repairs.length + notes.length === 0 && notice === null) return null;
    const [firstNote] = notes;
    const titleWithoutNotice = firstNote !== undefined && verdict.healthy ? getFirstSentence(firstNote) : verdict.text;
    const titleWithoutFaults = notice === null ? titleWithoutNotice : splitInterruptionMessage(notice).title;
    return {
      faults,
      explainedWarnings,
      notes,
      notice,
      verdict,
      title: faults.length === 0 ? titleWithoutFaults : formatFaultsTitle(faults),
      risks: findInterruption(view) === null ? listIncidentRisks(view, verdict) : [],
      // A repair's `riskWarning` describes the data that it loses.
      safeRepairs: repairs.filter(({ riskWarning }) => riskWarning === null),
      riskyRepairs: repairs.filter(({ riskWarning }) => riskWarning !== null),
    };
  });

  /** @param isCrowded a reactive function that returns whether a terminal, a run or the side panel needs the space */
  constructor(
    private readonly lab: LabState,
    private readonly repairTasks: RepairTasks,
    private readonly isCrowded: () => boolean,
  ) {}

  /**
   * Whether only the card's title and repair button are shown. By default it is folded if the screen is crowded or the
   * lab is healthy.
   */
  get isFolded(): boolean {
    const isCrowded = this.isCrowded();
    if (this.#foldChoice?.wasCrowded === isCrowded) return this.#foldChoice.isFolded;
    return isCrowded || this.incident?.verdict.healthy === true;
  }

  setFolded(isFolded: boolean): void {
    this.#foldChoice = { isFolded, wasCrowded: this.isCrowded() };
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

/** The Svelte context with the incident state. lab.svelte sets it, and its descendants call `getIncident()`. */
export const [getIncident, setIncident, hasIncident] = createContext<IncidentState>();
