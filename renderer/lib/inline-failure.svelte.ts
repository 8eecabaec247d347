import { onDestroy } from 'svelte';
import { toWireError, type WireError } from '../../shared/errors.ts';
import { getShell } from './shell.svelte.ts';

/**
 * Holds the error of an operation that a control started, so that the control can show it inline. If the control has
 * been unmounted by then, a toast shows the error instead. Create it while a component initialises.
 */
export class InlineFailure {
  error = $state.raw<WireError | null>(null);
  #isMounted = true;
  readonly #shell = getShell();

  constructor() {
    onDestroy(() => (this.#isMounted = false));
  }

  /**
   * Waits for the operation, and records its error. Resolves to true if it succeeded and the control is still mounted.
   */
  async attempt(work: Promise<unknown>): Promise<boolean> {
    this.error = null;
    try {
      await work;
      return this.#isMounted;
    } catch (thrown) {
      const error = toWireError(thrown);
      if (!this.#isMounted) this.#shell.showError(error);
      else if (error.code !== 'cancelled') this.error = error;
      return false;
    }
  }
}
