import type { Millis } from '../../../../shared/model/observed.ts';
import type { TextStream } from '../../../../shared/ovsdb/session.ts';

/** A stream that can know when its text arrived at the node. This process can read it later than that. */
export interface TimedStream extends TextStream {
  /** @param listener `at` is null or missing if the time is unknown */
  onText(listener: (text: string, at?: Millis | null) => void): void;
}

/**
 * Wraps a stream so that `onTime` is called before each piece of text. If several pieces arrive at once, they
 * are passed on in separate turns of the event loop, so that code which awaits one of them still sees its time.
 */
export function withArrivalTimes(stream: TimedStream, onTime: (at: Millis | null) => void): TextStream {
  const held: (() => void)[] = [];
  let isPassing = false;
  const pass = () => {
    const next = held.shift();
    isPassing = next !== undefined;
    next?.();
    if (isPassing) setImmediate(pass);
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
        held.push(deliver);
        if (!isPassing) pass();
      }),
    // Delivers everything that arrived before the end.
    onClose: (listener) =>
      stream.onClose((reason) => {
        for (const deliver of held.splice(0)) deliver();
        listener(reason);
      }),
  };
}
