import { createContext } from 'svelte';
import { faultsOf, faultsTitle, type Faults } from '../../../shared/incident/faults.ts';
import { risksOf } from '../../../shared/incident/risks.ts';
import type { Verdict } from '../../../shared/verdict/judged.ts';
import { verdictOf } from '../../../shared/verdict/verdict.ts';
import type { RepairTasks } from '../actions/repair-tasks.svelte.ts';
import type { Repair } from '../actions/repair.ts';
import type { LabState } from '../lab-state.svelte.ts';

/** All that the card says. */
export interface Incident extends Faults {
  readonly title: string;
  readonly verdict: Verdict;
  readonly risks: readonly string[];
  /** The repairs that lose nothing, the best first. There are none for a past view. */
  readonly safe: readonly Repair[];
  readonly risky: readonly Repair[];
}

/** What is wrong with the shown view of a lab, and whether its card is folded. */
export class IncidentState {
  /** What the user chose, and whether something else needed the room then. */
  #chosen = $state.raw<{ readonly isFolded: boolean; readonly whileCrowded: boolean } | null>(null);

  /** Null if nothing is wrong. */
  readonly incident = $derived.by((): Incident | null => {
    const { view, events, past } = this.lab;
    if (view === null || view.concealed === true) return null;
    const verdict = verdictOf(view, view.at);
    const { faults, effects } = faultsOf(view, events);
    const repairs = past.shown === null ? this.repairs.offered(verdict) : [];
    if (faults.length + repairs.length === 0) return null;
    return {
      faults,
      effects,
      verdict,
      title: faults.length === 0 ? verdict.text : faultsTitle(faults),
      risks: risksOf(view, verdict),
      safe: repairs.filter(({ cost }) => cost === null),
      risky: repairs.filter(({ cost }) => cost !== null),
    };
  });

  /** @param isCrowded whether a terminal, a run or the side panel needs the room. Reactive */
  constructor(
    private readonly lab: LabState,
    private readonly repairs: RepairTasks,
    private readonly isCrowded: () => boolean,
  ) {}

  /** Whether only the title and the button are shown. That is also enough for a lab in which everything works. */
  get isFolded(): boolean {
    const isCrowded = this.isCrowded();
    if (this.#chosen?.whileCrowded === isCrowded) return this.#chosen.isFolded;
    return isCrowded || this.incident?.verdict.healthy === true;
  }

  fold(isFolded: boolean): void {
    this.#chosen = { isFolded, whileCrowded: this.isCrowded() };
  }

  /** The number of the fault of a node, counted from 1. Null if it has none. */
  numberOf(node: string): number | null {
    const index = this.incident?.faults.findIndex(({ nodes }) => nodes.includes(node)) ?? -1;
    return index < 0 ? null : index + 1;
  }

  /** The next incident begins with its card open again. For an effect. */
  readonly forgetChoice = (): void => {
    if (this.incident === null) this.#chosen = null;
  };
}

/** lab.svelte sets it, and the components below it call `getIncident()`. */
export const [getIncident, setIncident, hasIncident] = createContext<IncidentState>();
