import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { isAboutSetUp } from './lab-view.ts';

/** The poll interval while there is such a run. No engine reports that a snapshot was removed. */
const pollIntervalMs = 3000;

/**
 * Tracks whether an observed lab has an unfinished trial or change that is not a run of this backend: one of another
 * process, or an interrupted one. It checks for a new one only when the nodes or links change.
 */
export class OpenRunWatch {
  /** The warning about that run, or null if there is none. Undefined until the initial poll has finished. */
  #warning: Warning | null | undefined;
  #isPolling = false;
  #pollsAgain = false;
  #isClosed = false;
  #timer: NodeJS.Timeout | undefined;

  /** @param assumed null to assume that there is no such run until the initial poll has finished */
  constructor(
    private readonly readWarning: () => Promise<Warning | null>,
    private readonly onChange: () => void,
    assumed?: null,
  ) {
    this.#warning = assumed;
  }

  get settled(): boolean {
    return this.#warning !== undefined;
  }

  /** Polls now, or again after the poll that is in progress. */
  poll(): void {
    this.#pollsAgain = this.#isPolling;
    if (!this.#isPolling) void this.#pollOnce();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  /**
   * Adds the warning to a view. An interrupted proof makes a lab incomplete, so it is not known to be complete before
   * the initial poll.
   */
  mark(view: LabView): LabView {
    const warning = this.#warning;
    if (warning === undefined) return view.state === 'complete' ? { ...view, state: 'unknown' } : view;
    if (warning === null) return view;
    if (warning.code === 'change/running') {
      const others = view.warnings.filter((one) => !isAboutSetUp(one));
      return view.state === 'complete' ? view : { ...view, warnings: [warning, ...others] };
    }
    const state = warning.code === 'proof/interrupted' ? 'incomplete' : view.state;
    return { ...view, state, warnings: [warning, ...view.warnings] };
  }

  async #pollOnce(): Promise<void> {
    clearTimeout(this.#timer);
    this.#isPolling = true;
    const before = this.#warning;
    try {
      this.#warning = await this.readWarning();
    } catch (error) {
      // Ignore the error: the nodes' states already show that their engine does not respond.
      if (!(error instanceof LabError)) throw error;
      this.#warning ??= null;
    } finally {
      this.#isPolling = false;
    }
    if (this.#isClosed) return;
    if (JSON.stringify(before) !== JSON.stringify(this.#warning)) this.onChange();
    if (this.#pollsAgain) this.poll();
    else if (this.#warning !== null) this.#timer = setTimeout(() => this.poll(), pollIntervalMs).unref();
  }
}
