import type { Remedy } from '../../shared/verdict/remedy.ts';

/** A remedy that the user chose on some screen, and that the lab's own screen has to confirm and apply. */
export interface PendingRemedy {
  readonly lab: string;
  readonly remedy: Remedy;
  /**
   * The error message of the failed run that suggested the remedy, e.g. how much data would be lost. Empty if no run
   * did.
   */
  readonly refusal: string;
}

/** Holds a remedy while the app navigates to the screen of its lab, which then takes it. */
export class RemedyHandover {
  #pending = $state.raw<PendingRemedy | null>(null);

  give(pending: PendingRemedy): void {
    this.#pending = pending;
  }

  /** Returns and clears the pending remedy if it is for this lab, otherwise returns null. Reactive. */
  take(lab: string): PendingRemedy | null {
    const pending = this.#pending;
    if (pending?.lab !== lab) return null;
    this.#pending = null;
    return pending;
  }
}
