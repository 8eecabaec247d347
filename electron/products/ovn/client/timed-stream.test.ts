import { expect, test } from 'vitest';
import type { Millis } from '../../../../shared/model/observed.ts';
import { withArrivalTimes } from './timed-stream.ts';

/** A stream that the test controls. Records each text with the time that `onTime` reported last. */
function stream() {
  let text: (text: string, at?: Millis | null) => void = () => {};
  let close: (reason: string) => void = () => {};
  let time: Millis | null = null;
  const received: string[] = [];
  const timed = withArrivalTimes(
    {
      write: () => {},
      close: () => {},
      onText: (listener) => (text = listener),
      onClose: (listener) => (close = listener),
    },
    (at) => (time = at),
  );
  // Reads the time in a later microtask, like code that awaits a response.
  timed.onText((piece) => void Promise.resolve().then(() => received.push(`${piece} ${String(time)}`)));
  timed.onClose((reason) => received.push(reason));
  return { received, text: (piece: string, at?: number) => text(piece, at), close: (reason: string) => close(reason) };
}

test('keeps the time of each piece if several arrive at once', async () => {
  const { received, text } = stream();
  text('a', 100);
  text('b', 300);
  text('c', 500);
  await expect.poll(() => received).toEqual(['a 100', 'b 300', 'c 500']);
});

test('passes on text without a time immediately, and everything else before the end of the stream', async () => {
  const { received, text, close } = stream();
  text('a');
  text('b', 1);
  text('c', 2);
  await Promise.resolve();
  expect(received).toHaveLength(2);
  close('gone');
  await expect.poll(() => received).toEqual(expect.arrayContaining(['c 2', 'gone']));
});
