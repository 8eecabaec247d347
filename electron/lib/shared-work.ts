/**
 * Deduplicates concurrent work by key, e.g. the build of an image. The work starts with the first caller, and is
 * aborted when all callers have been aborted. Each caller receives the output lines printed after it joined.
 */
export class SharedWork<T> {
  private readonly jobsByKey = new Map<string, Job<T>>();

  /** Joins the running work with this key, or starts it. Rejects with the signal's reason when the signal fires. */
  async join(
    key: string,
    work: (onLine: (line: string) => void, signal: AbortSignal) => Promise<T>,
    onLine: (line: string) => void,
    signal: AbortSignal,
  ): Promise<T> {
    signal.throwIfAborted();
    const job = this.jobsByKey.get(key) ?? this.startJob(key, work);
    // Wrap the callback, so that the set has one entry for each caller even if two pass the same function.
    const listener = (line: string) => onLine(line);
    job.listeners.add(listener);
    let onAbort: (() => void) | undefined;
    const aborted = new Promise<never>((_resolve, reject) => {
      onAbort = () => reject(signal.reason as Error);
      signal.addEventListener('abort', onAbort, { once: true });
    });
    try {
      return await Promise.race([job.result, aborted]);
    } finally {
      if (onAbort !== undefined) signal.removeEventListener('abort', onAbort);
      job.listeners.delete(listener);
      // Finished work is no longer in the map, so this only aborts unfinished work that has lost its last caller.
      if (job.listeners.size === 0 && this.jobsByKey.get(key) === job) {
        this.jobsByKey.delete(key);
        job.abortController.abort();
        // Wait for the work's cleanup, so that nothing is left behind when the caller sees the cancellation.
        await job.result.then(ignore, ignore);
      }
    }
  }

  private startJob(key: string, work: (onLine: (line: string) => void, signal: AbortSignal) => Promise<T>): Job<T> {
    const listeners = new Set<(line: string) => void>();
    const abortController = new AbortController();
    const result = work((line) => {
      for (const listener of listeners) listener(line);
    }, abortController.signal);
    const job = { listeners, abortController, result };
    this.jobsByKey.set(key, job);
    const forget = () => {
      if (this.jobsByKey.get(key) === job) this.jobsByKey.delete(key);
    };
    result.then(forget, forget);
    return job;
  }
}

interface Job<T> {
  readonly listeners: Set<(line: string) => void>;
  readonly abortController: AbortController;
  readonly result: Promise<T>;
}

function ignore(): void {
  // The callers have already received this error.
}
