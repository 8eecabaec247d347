import { LabError, toWireError } from '../../shared/errors.ts';
import { formatList } from '../../shared/text/sentences.ts';
import { deferred } from '../lib/deferred.ts';
import { withTimeout } from '../lib/with-timeout.ts';

/** How long {@link WorkInProgress.cancelAll} waits. Rolling back a load restores a backup, which takes minutes. */
export const rollbackTimeoutMs = 10 * 60_000;

/** A piece of work that the exit of the backend would interrupt, such as a run or a data transfer. */
export interface Work {
  /** E.g. `Deploy microovn-1`. */
  readonly title: string;
  readonly lab: string;
  /** Set if the work creates or removes its whole lab. */
  readonly effect?: 'creates-lab' | 'removes-lab';
  /** Set if cancelling the work does not undo what it has already changed. */
  readonly lacksRollback?: true;
  /** The id of the run, if the work is one. */
  readonly runId?: string;
}

/** How a piece of work has ended. `finished` says nothing about its result: a finished drill may have found a fault. */
export type WorkOutcome =
  | { readonly state: 'finished' | 'cancelled' }
  | { readonly state: 'failed'; readonly message: string };

/** Returns the outcome of work that has thrown this error. */
export function toWorkOutcome(error: unknown): WorkOutcome {
  const { code, message } = toWireError(error);
  return code === 'cancelled' ? { state: 'cancelled' } : { state: 'failed', message };
}

/** Work that has ended. */
export interface EndedWork {
  readonly work: Work;
  readonly outcome: WorkOutcome;
  readonly durationMs: number;
  /** Whether other work on the same lab continues, e.g. the walkthrough step that this run was a part of. */
  readonly isLabStillBusy: boolean;
}

/** A change of the work in progress. `ended` is null if work has begun, or has ended without an outcome. */
export interface WorkChange {
  readonly inProgress: readonly Work[];
  readonly ended: EndedWork | null;
}

/** Ends a piece of work. Without an outcome it has only led to other work, as planning leads to a run. */
export type EndWork = (outcome?: WorkOutcome) => void;

interface Entry {
  readonly work: Work;
  readonly cancel: () => void;
}

/** The registry of a backend's work in progress, from which the app learns what quitting would interrupt. */
export class WorkInProgress {
  readonly #entries = new Set<Entry>();
  readonly #listeners = new Set<(change: WorkChange) => void>();
  #isCancelling = false;

  /**
   * Registers work that has begun.
   * @param cancel starts to cancel the work and to roll it back. By default the work is only waited for
   */
  begin(work: Work, cancel: () => void = () => undefined): EndWork {
    const entry = { work, cancel };
    const startedAt = Date.now();
    this.#entries.add(entry);
    this.#notify(null);
    // A run that was still being planned arrives late. The microtask lets its caller start it first.
    if (this.#isCancelling) queueMicrotask(cancel);
    return (outcome) => {
      if (!this.#entries.delete(entry)) return;
      const isLabStillBusy = this.list().some(({ lab }) => lab === work.lab);
      this.#notify(
        outcome === undefined ? null : { work, outcome, durationMs: Date.now() - startedAt, isLabStillBusy },
      );
    };
  }

  /** Lists the work in progress, oldest first. */
  list(): readonly Work[] {
    return [...this.#entries].map(({ work }) => work);
  }

  /** Calls the listener whenever work begins or ends. @returns a function that unsubscribes */
  onChange(listener: (change: WorkChange) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Cancels all work, including any that begins later, and resolves when it has been rolled back.
   * @throws LabError 'step/timeout' with the work that remains
   */
  async cancelAll(timeoutMs = rollbackTimeoutMs): Promise<void> {
    this.#isCancelling = true;
    for (const { cancel } of [...this.#entries]) cancel();
    if (this.#entries.size === 0) return;
    const idle = deferred();
    const unsubscribe = this.onChange(({ inProgress }) => {
      if (inProgress.length === 0) idle.resolve();
    });
    const createTimeoutError = () => {
      const titles = formatList(this.list().map(({ title }) => `"${title}"`));
      return new LabError('step/timeout', `${titles} did not end within ${timeoutMs / 1000} s of being cancelled.`, {
        fix: 'Run `quorate finish LAB` for each of these labs.',
      });
    };
    await withTimeout(idle.promise, timeoutMs, createTimeoutError).finally(unsubscribe);
  }

  #notify(ended: EndedWork | null): void {
    const change = { inProgress: this.list(), ended };
    for (const listener of [...this.#listeners]) listener(change);
  }
}
