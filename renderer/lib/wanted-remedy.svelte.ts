import type { Remedy } from '../../shared/verdict/remedy.ts';

/** A remedy that the screen of its lab has to ask about. */
export interface WantedRemedy {
  readonly lab: string;
  readonly remedy: Remedy;
  /** The message of the failed run that has offered it, e.g. how much would be lost. Empty if none has. */
  readonly refusal: string;
}

/** Passes a remedy on to the screen of its lab. */
export class RemedyHandover {
  #wanted = $state.raw<WantedRemedy | null>(null);

  give(wanted: WantedRemedy): void {
    this.#wanted = wanted;
  }

  /** The remedy that the screen of this lab has to apply, once. Reactive. */
  take(lab: string): WantedRemedy | null {
    const wanted = this.#wanted;
    if (wanted?.lab !== lab) return null;
    this.#wanted = null;
    return wanted;
  }
}
