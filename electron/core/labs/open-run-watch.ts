import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { isAboutSetUp } from './lab-view.ts';

/** Milliseconds between two questions while there is such a run. No engine reports that a snapshot was removed. */
const interval = 3000;

/**
 * Knows whether an observed lab has an open trial or change that is not a run of this backend. It looks for a new one
 * only when the nodes or links change.
 */
export class OpenRunWatch {
  /** Undefined until the first answer. */
  #warning: Warning | null | undefined;
  #isAsking = false;
  #asksAgain = false;
  #isClosed = false;
  #timer: NodeJS.Timeout | undefined;

  /** @param assumed what holds until the first answer, if anything is known */
  constructor(
    private readonly ask: () => Promise<Warning | null>,
    private readonly onChange: () => void,
    assumed?: null,
  ) {
    this.#warning = assumed;
  }

  get settled(): boolean {
    return this.#warning !== undefined;
  }

  /** Asks again. */
  look(): void {
    this.#asksAgain = this.#isAsking;
    if (!this.#isAsking) void this.#look();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  /**
   * Adds the warning. An interrupted proof makes a lab incomplete, so it is not known to be complete before the first
   * answer.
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

  async #look(): Promise<void> {
    clearTimeout(this.#timer);
    this.#isAsking = true;
    const before = this.#warning;
    try {
      this.#warning = await this.ask();
    } catch (error) {
      // The nodes show that their engine does not respond.
      if (!(error instanceof LabError)) throw error;
      this.#warning ??= null;
    } finally {
      this.#isAsking = false;
    }
    if (this.#isClosed) return;
    if (JSON.stringify(before) !== JSON.stringify(this.#warning)) this.onChange();
    if (this.#asksAgain) this.look();
    else if (this.#warning !== null) this.#timer = setTimeout(() => this.look(), interval).unref();
  }
}
