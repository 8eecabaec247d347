/**
 * Deduplicates concurrent work by key, e.g. the build of an image. The work starts with the first caller, and is
 * aborted when all callers have been aborted. Each caller receives the output lines printed after it joined.
 */
export class SharedWork<T> {
  private readonly running = new Map<string, Running<T>>();

  /** Joins the running work with this key, or starts it. Rejects with the signal's reason when the signal fires. */
  async join(
    key: string,
    work: (onLine: (line: string) => void, signal: AbortSignal) => Promise<T>,
    onLine: (line: string) => void,
    signal: AbortSignal,
  ): Promise<T> {
    signal.throwIfAborted();
    const shared = this.running.get(key) ?? this.begin(key, work);
    // Wrap the callback, so that the set has one entry for each caller even if two pass the same function.
    const listener = (line: string) => onLine(line);
    shared.listeners.add(listener);
    let onAbort: (() => void) | undefined;
    const aborted = new Promise<never>((_resolve, reject) => {
      onAbort = () => reject(signal.reason as Error);
      signal.addEventListener('abort', onAbort, { once: true });
    });
    try {
      return await Promise.race([shared.result, aborted]);
    } finally {
      if (onAbort !== undefined) signal.removeEventListener('abort', onAbort);
      shared.listeners.delete(listener);
      // Finished work is no longer in the map, so this only aborts unfinished work that has lost its last caller.
      if (shared.listeners.size === 0 && this.running.get(key) === shared) {
        this.running.delete(key);
        shared.abort.abort();
        // Wait for the work's cleanup, so that nothing is left behind when the caller sees the cancellation.
        await shared.result.then(ignore, ignore);
      }
    }
  }

  private begin(key: string, work: (onLine: (line: string) => void, signal: AbortSignal) => Promise<T>): Running<T> {
    const listeners = new Set<(line: string) => void>();
    const abort = new AbortController();
    const result = work((line) => {
      for (const listener of listeners) listener(line);
    }, abort.signal);
    const running = { listeners, abort, result };
    this.running.set(key, running);
    const forget = () => {
      if (this.running.get(key) === running) this.running.delete(key);
    };
    result.then(forget, forget);
    return running;
  }
}

interface Running<T> {
  readonly listeners: Set<(line: string) => void>;
  readonly abort: AbortController;
  readonly result: Promise<T>;
}

function ignore(): void {
  // The callers have already received this error.
}
