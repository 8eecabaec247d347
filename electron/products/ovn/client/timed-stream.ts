import type { Millis } from '../../../../shared/model/observed.ts';
import type { TextStream } from '../../../../shared/ovsdb/session.ts';

/**
 * A text stream that may report when each chunk arrived at the node, which can be earlier than when this process reads
 * it.
 */
export interface TimedStream extends TextStream {
  /** @param listener called for each chunk, with its arrival time in `at`, which is null or missing if unknown */
  onText(listener: (text: string, at?: Millis | null) => void): void;
}

/**
 * Wraps a stream so that `onTime` is called with the arrival time before each chunk of text is delivered. Chunks that
 * arrive together are delivered in separate turns of the event loop, so that code which awaits one of them still sees
 * that chunk's time.
 */
export function withArrivalTimes(stream: TimedStream, onTime: (at: Millis | null) => void): TextStream {
  const pendingDeliveries: (() => void)[] = [];
  let isDraining = false;
  // Delivers one queued chunk, and schedules itself until the queue is empty.
  const deliverNext = () => {
    const nextDelivery = pendingDeliveries.shift();
    isDraining = nextDelivery !== undefined;
    nextDelivery?.();
    if (isDraining) setImmediate(deliverNext);
  };
  return {
    write: (text) => stream.write(text),
    close: () => stream.close(),
    onText: (listener) =>
      stream.onText((text, at) => {
        const deliver = () => {
          onTime(at ?? null);
          listener(text);
        };
        if (at === null || at === undefined) return deliver();
        pendingDeliveries.push(deliver);
        if (!isDraining) deliverNext();
      }),
    // Deliver all queued chunks before reporting that the stream has closed.
    onClose: (listener) =>
      stream.onClose((reason) => {
        for (const deliver of pendingDeliveries.splice(0)) deliver();
        listener(reason);
      }),
  };
}
