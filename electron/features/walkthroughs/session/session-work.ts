import { LabError, toWireError, type WireError } from '../../../../shared/errors.ts';
import type { WalkthroughWork } from '../../../../shared/walkthrough/view.ts';

/** Reports the progress of a walkthrough session's operation to its view. */
export type ReportSessionProgress = (message: string, runId?: string, terminal?: WalkthroughWork['terminal']) => void;

/** A long operation of a session on its lab: a deployment, a jump to a step, or solving a step. */
export type SessionOperation = (reportProgress: ReportSessionProgress, stopSignal: AbortSignal) => Promise<void>;

/**
 * Runs the long operations of a walkthrough session, one at a time. For the view, it stores the work in progress and
 * the last error.
 */
export class SessionWork {
  #current: WalkthroughWork | null = null;
  #failure: { readonly error: WireError; readonly kind?: WalkthroughWork['kind'] } | null = null;
  #stopController = new AbortController();

  constructor(private readonly onChange: () => void) {}

  get current(): WalkthroughWork | null {
    return this.#current;
  }

  get error(): WireError | null {
    return this.#failure?.error ?? null;
  }

  get hasDeployFailed(): boolean {
    return this.#failure?.kind === 'deploy';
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
    // After a failed deploy, a jump deploys the lab again.
    const failureKind = this.hasDeployFailed ? 'deploy' : kind;
    this.#failure = null;
    this.#stopController = new AbortController();
    reportProgress('');
    try {
      await operation(reportProgress, this.#stopController.signal);
    } catch (thrown) {
      const error = toWireError(thrown);
      if (error.code !== 'cancelled') this.#failure = { error, kind: failureKind };
      throw thrown;
    } finally {
      this.#current = null;
      this.onChange();
    }
  }

  stop(): void {
    this.#stopController.abort();
  }

  /** Shows the error of a background task that no caller awaits. */
  showError(error: WireError): void {
    this.#failure = { error };
    this.onChange();
  }

  /** Clears the last error. @param kind if given, only an error from this kind of operation is cleared */
  clearError(kind?: WalkthroughWork['kind']): void {
    if (kind === undefined || this.#failure?.kind === kind) this.#failure = null;
  }
}
