/** The minimum interval between two values of a topic. A screen does not need more than 50 a second. */
const minIntervalMs = 20;

/**
 * A topic sends nothing while its client has not taken this many values, so that a slow page gets fewer values rather
 * than outdated ones. The transport cannot tell, because the system and the browser buffer megabytes for the page.
 */
const maxUntakenValues = 2;

export interface CoalesceOptions<V> {
  readonly send: (value: V) => void;
  /** Combines a value that was not sent yet with a newer one. */
  readonly merge: (older: V, newer: V) => V;
}

/**
 * Throttles the values of a subscription: sends the first at once, and merges those that follow closely. `flush` sends
 * a waiting value at once, `close` drops it. Call `noteTaken` whenever the client has taken a value.
 */
export function createThrottledSender<V>(options: CoalesceOptions<V>): {
  push(value: V): void;
  noteTaken(): void;
  flush(): void;
  close(): void;
} {
  let pending: { value: V } | null = null;
  let timer: NodeJS.Timeout | null = null;
  let untakenValues = 0;

  const flush = () => {
    if (!pending) return;
    const { value } = pending;
    pending = null;
    untakenValues += 1;
    options.send(value);
  };
  const tick = () => {
    timer = null;
    if (!pending || untakenValues >= maxUntakenValues) return;
    flush();
    timer = setTimeout(tick, minIntervalMs);
  };
  return {
    push: (value) => {
      pending = { value: pending ? options.merge(pending.value, value) : value };
      if (timer === null) tick();
    },
    noteTaken: () => {
      untakenValues -= 1;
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
