/** The minimum interval between two values of a topic. A screen does not need more than 50 a second. */
const minIntervalMs = 20;

/**
 * While the transport buffers more bytes than this, a topic sends nothing, so that a slow page gets fewer values rather
 * than outdated ones.
 */
const maxBufferedBytes = 256 * 1024;

export interface CoalesceOptions<V> {
  readonly send: (value: V) => void;
  /** Combines a value that was not sent yet with a newer one. */
  readonly merge: (older: V, newer: V) => V;
  /** Returns the number of bytes that the transport has not sent yet. */
  readonly getBufferedBytes: () => number;
}

/**
 * Throttles the values of a subscription: sends the first at once, and merges those that follow closely. `flush` sends
 * a waiting value at once, `close` drops it.
 */
export function createThrottledSender<V>(options: CoalesceOptions<V>): {
  push(value: V): void;
  flush(): void;
  close(): void;
} {
  let pending: { value: V } | null = null;
  let timer: NodeJS.Timeout | null = null;

  const flush = () => {
    if (!pending) return;
    const { value } = pending;
    pending = null;
    options.send(value);
  };
  const tick = () => {
    timer = null;
    if (!pending) return;
    if (options.getBufferedBytes() <= maxBufferedBytes) flush();
    timer = setTimeout(tick, minIntervalMs);
  };
  return {
    push: (value) => {
      pending = { value: pending ? options.merge(pending.value, value) : value };
      if (timer === null) tick();
    },
    flush,
    close: () => {
      pending = null;
      if (timer !== null) clearTimeout(timer);
      timer = null;
    },
  };
}
