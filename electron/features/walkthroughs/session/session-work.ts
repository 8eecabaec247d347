import { LabError, toWireError, type WireError } from '../../../../shared/errors.ts';
import type { WalkthroughWork } from '../../../../shared/walkthrough/view.ts';

/** Reports the current activity of a walkthrough session to its view. */
export type ReportSessionProgress = (message: string, runId?: string, terminal?: WalkthroughWork['terminal']) => void;

/** A long operation of a session on its lab: a deployment, a jump to a step, or solving a step. */
export type SessionOperation = (reportProgress: ReportSessionProgress, stopped: AbortSignal) => Promise<void>;

/**
 * Runs the long operations of a walkthrough session, one at a time, and keeps the current activity and the last error
 * for the view.
 */
export class SessionWork {
  #current: WalkthroughWork | null = null;
  #failure: { readonly error: WireError; readonly kind?: WalkthroughWork['kind'] } | null = null;
  #stopping = new AbortController();

  constructor(private readonly onChange: () => void) {}

  get current(): WalkthroughWork | null {
    return this.#current;
  }

  get error(): WireError | null {
    return this.#failure?.error ?? null;
  }

  /**
   * Runs an operation.
   * @param operation its signal is aborted by {@link stop}
   * @throws LabError 'lab/busy' if another one is running, or what `operation` throws
   */
  async run(kind: WalkthroughWork['kind'], operation: SessionOperation): Promise<void> {
    if (this.#current !== null) throw new LabError('lab/busy', `The walkthrough is busy: ${this.#current.message}.`);
    const reportProgress: ReportSessionProgress = (message, runId, terminal) => {
      this.#current = { kind, message, runId: runId ?? null, ...(terminal === undefined ? {} : { terminal }) };
      this.onChange();
    };
    this.#failure = null;
    this.#stopping = new AbortController();
    reportProgress('');
    try {
      await operation(reportProgress, this.#stopping.signal);
    } catch (thrown) {
      const error = toWireError(thrown);
      if (error.code !== 'cancelled') this.#failure = { error, kind };
      throw thrown;
    } finally {
      this.#current = null;
      this.onChange();
    }
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** Shows the error of a background task that no caller awaits. */
  fail(error: WireError): void {
    this.#failure = { error };
    this.onChange();
  }

  /** Clears the last error. @param kind if given, only an error of this kind of work is cleared */
  forgetError(kind?: WalkthroughWork['kind']): void {
    if (kind === undefined || this.#failure?.kind === kind) this.#failure = null;
  }
}
