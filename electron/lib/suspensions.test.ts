import { expect, it, vi } from 'vitest';
import { describeSuspension, explainClockGap, SuspensionWatch, type ClockReading } from './suspensions.ts';

const start: ClockReading = { wall: 0, monotonic: 0, sinceBoot: 0, awake: null, ownWork: 0 };
const everyClock = (ms: number) => ({ wall: ms, monotonic: ms, sinceBoot: ms });

it.for([
  ['a usual tick', everyClock(1000), null],
  ['sleep on Linux', { wall: 60_000, monotonic: 1000, sinceBoot: 60_000 }, 'sleep'],
  ['sleep on macOS or Windows', { ...everyClock(60_000), awake: 1000 }, 'sleep'],
  ['a stopped process on macOS or Windows', { ...everyClock(60_000), awake: 59_000 }, 'process'],
  ['a stopped process on Linux', everyClock(60_000), 'process'],
  ['a clock that was set forward', { ...everyClock(1000), wall: 60_000 }, 'clock'],
  ['a clock that was set back', { ...everyClock(1000), wall: -60_000 }, null],
  ['a busy computer', everyClock(8000), null],
  ['long work of the process itself', { ...everyClock(60_000), ownWork: 30_000 }, null],
] as const)('recognises %s', ([, after, cause]) => {
  expect(explainClockGap({ ...start, awake: 'awake' in after ? 0 : null }, { ...start, ...after })).toBe(cause);
});

it('reports a sleep once, before its own timer has fired, and only while it has listeners', async () => {
  let reading = start;
  const watch = new SuspensionWatch(() => reading);
  const sleep = (ms: number) => (reading = { ...reading, wall: reading.wall + ms, sinceBoot: reading.sinceBoot + ms });
  sleep(60_000);
  const listener = vi.fn();
  const unsubscribe = watch.subscribe(listener);
  expect(watch.findLatest()).toBeNull();
  sleep(180_000);
  const latest = watch.findLatest();
  expect(latest).toEqual({ cause: 'sleep', from: 60_000, to: 240_000 });
  expect(latest && describeSuspension(latest)).toBe('This computer slept for 3 min');
  expect(watch.findLatest()).toBe(latest);
  await Promise.resolve();
  expect(listener).toHaveBeenCalledOnce();
  unsubscribe();
  expect(watch.findLatest()).toBeNull();
});
