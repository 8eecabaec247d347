import { onDestroy } from 'svelte';
import { toWireError, type WireError } from '../../shared/errors.ts';
import { getShell } from './shell.svelte.ts';

/**
 * The failure of a control's work, which is shown beside it. Once the control is gone, a toast shows it. Create it
 * while a component is set up.
 */
export class OwnFailure {
  error = $state.raw<WireError | null>(null);
  #isShown = true;
  readonly #shell = getShell();

  constructor() {
    onDestroy(() => (this.#isShown = false));
  }

  /** Resolves to whether the work has succeeded while the control is still shown. */
  async attempt(work: Promise<unknown>): Promise<boolean> {
    this.error = null;
    try {
      await work;
      return this.#isShown;
    } catch (thrown) {
      const error = toWireError(thrown);
      if (!this.#isShown) this.#shell.fail(error);
      else if (error.code !== 'cancelled') this.error = error;
      return false;
    }
  }
}
