import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { isAboutSetUp } from './lab-view.ts';

/**
 * The poll interval while a lab has an open run. Polling is needed because no engine event reports the end of such a
 * run.
 */
const pollIntervalMs = 3000;

/**
 * Tracks whether an observed lab has an open run: an unfinished trial or change that either belongs to another process,
 * or was interrupted. While there is none, it only polls when the nodes or links change.
 */
export class OpenRunWatch {
  /** The warning about that run, or null if there is none. Undefined until the initial poll has finished. */
  #warning: Warning | null | undefined;
  #isPolling = false;
  #isAnotherPollRequested = false;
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
    this.#isAnotherPollRequested = this.#isPolling;
    if (!this.#isPolling) void this.#pollOnce();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  /**
   * Adds the warning about the open run to a view. Before the initial poll, a complete lab is shown as `unknown`,
   * because an interrupted proof would make it incomplete.
   */
  mark(view: LabView): LabView {
    const warning = this.#warning;
    if (warning === undefined) return view.state === 'complete' ? { ...view, state: 'unknown' } : view;
    if (warning === null) return view;
    if (warning.code === 'change/running') {
      // Another process is changing the lab, which explains why its set-up is unfinished. A complete lab needs no
      // warning.
      const warningsNotAboutSetUp = view.warnings.filter((one) => !isAboutSetUp(one));
      return view.state === 'complete' ? view : { ...view, warnings: [warning, ...warningsNotAboutSetUp] };
    }
    const state = warning.code === 'proof/interrupted' ? 'incomplete' : view.state;
    return { ...view, state, warnings: [warning, ...view.warnings] };
  }

  /**
   * Reads the warning, and reports a change. Polls again at once if requested, or after an interval while a run is
   * open.
   */
  async #pollOnce(): Promise<void> {
    clearTimeout(this.#timer);
    this.#isPolling = true;
    const previousWarning = this.#warning;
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
    if (JSON.stringify(previousWarning) !== JSON.stringify(this.#warning)) this.onChange();
    if (this.#isAnotherPollRequested) this.poll();
    else if (this.#warning !== null) this.#timer = setTimeout(() => this.poll(), pollIntervalMs).unref();
  }
}
