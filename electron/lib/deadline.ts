import { LabError } from '../../shared/errors.ts';

/** The end of a wait, which its owner can postpone while the wait goes on. */
export interface Deadline {
  /** The longest that the wait can take, in milliseconds from its start. */
  readonly limitMs: number;
  /** Resolves when the time is up. */
  readonly expired: Promise<void>;
  readonly hasExpired: boolean;
}

/** Repeats an idempotent request while the engine lets it time out, until the deadline, if there is one. */
export async function repeatOnEngineTimeout<T>(
  request: () => Promise<T>,
  { deadline, signal }: { readonly deadline?: Deadline | undefined; readonly signal?: AbortSignal },
): Promise<T> {
  for (;;) {
    try {
      return await request();
    } catch (error) {
      const hasTimedOut = error instanceof LabError && error.reason === 'engine-timeout';
      if (!hasTimedOut || deadline?.hasExpired !== false || signal?.aborted === true) throw error;
    }
  }
}
