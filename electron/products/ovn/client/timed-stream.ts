import type { Millis } from '../../../../shared/model/observed.ts';
import type { TextStream } from '../../../../shared/ovsdb/session.ts';

/**
 * A text stream that may report when each chunk arrived at the node, which can be earlier than when this process reads
 * it.
 */
export interface TimedStream extends TextStream {
  /** @param listener called for each chunk. `arrivedAt` is null or missing if the arrival time is unknown */
  onText(listener: (text: string, arrivedAt?: Millis | null) => void): void;
}

/**
 * Wraps a stream so that `onTime` is called with the arrival time just before each chunk of text is delivered. Chunks
 * with a known time are delivered one per turn of the event loop. Code that awaits a chunk thus resumes before `onTime`
 * is called for the next one. A chunk without a time is delivered at once.
 */
export function withArrivalTimes(stream: TimedStream, onTime: (arrivedAt: Millis | null) => void): TextStream {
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
      stream.onText((text, arrivedAt) => {
        const deliver = () => {
          onTime(arrivedAt ?? null);
          listener(text);
        };
        if (arrivedAt === null || arrivedAt === undefined) return deliver();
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
