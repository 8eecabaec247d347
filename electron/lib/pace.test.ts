import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { deferred } from './deferred.ts';
import { Pace } from './pace.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Polls again and again, and returns the list of the seconds at which the polls began. */
function poll(pace: Pace, intervalMs: number, durationMs = 0): number[] {
  const [startedAt, seconds] = [Date.now(), [] as number[]];
  const run = async () => {
    seconds.push((Date.now() - startedAt) / 1000);
    if (durationMs > 0) await new Promise((resolve) => setTimeout(resolve, durationMs));
    pace.after(intervalMs, run);
  };
  pace.after(intervalMs, run);
  return seconds;
}

function createReducedPace(onCaughtUp?: () => void): Pace {
  const pace = new Pace(onCaughtUp);
  pace.setReduced(true);
  vi.advanceTimersByTime(10_000);
  return pace;
}

test('at the full pace, a poll runs after its own interval', async () => {
  const seconds = poll(new Pace(), 20_000);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(seconds).toEqual([20, 40, 60]);
});

test('at the reduced pace, polls run together, and the rarer ones skip rounds', async () => {
  const pace = createReducedPace();
  const polls = [250, 2000, 5000].map((intervalMs) => poll(pace, intervalMs));
  await vi.advanceTimersByTimeAsync(55_000);
  expect(polls).toEqual([
    [8, 17, 26, 35, 44, 53],
    [8, 17, 26, 35, 44, 53],
    [26, 53],
  ]);
});

test.for([
  { what: 'are rarer while most polls are slow', durationsMs: [2000, 2000, 0], expected: [8, 33] },
  { what: 'stay as they are for one server that hangs', durationsMs: [2000, 0, 0], expected: [8, 17, 26, 35] },
])('rounds $what', async ({ durationsMs, expected }) => {
  const pace = createReducedPace();
  const [seconds] = durationsMs.map((durationMs) => poll(pace, 1000, durationMs));
  await vi.advanceTimersByTimeAsync(40_000);
  expect(seconds).toEqual(expected);
});

test('a change runs the held polls at once, and keeps the full pace for a while', async () => {
  const pace = createReducedPace();
  const seconds = poll(pace, 2000);
  await vi.advanceTimersByTimeAsync(3000);
  pace.hurry(1000);
  await vi.advanceTimersByTimeAsync(20_000);
  expect(seconds).toEqual([3, 5, 7, 9, 11, 13, 22]);
});

test('a poll without an interval is not held, and a cancelled one never runs', async () => {
  const pace = createReducedPace();
  const [urgent, cancelled] = [vi.fn(), vi.fn()];
  pace.after(0, urgent);
  const cancel = pace.after(100, cancelled);
  await vi.advanceTimersByTimeAsync(200);
  expect(urgent).toHaveBeenCalledOnce();
  cancel();
  await vi.advanceTimersByTimeAsync(20_000);
  expect(cancelled).not.toHaveBeenCalled();
});

test('after a return to the full pace, it catches up until the held polls have ended', async () => {
  const onCaughtUp = vi.fn();
  const pace = createReducedPace(onCaughtUp);
  const response = deferred<void>();
  pace.after(1000, () => response.promise);
  await vi.advanceTimersByTimeAsync(2000);
  pace.setReduced(false);
  expect(pace.isCatchingUp).toBe(true);
  await vi.advanceTimersByTimeAsync(2000);
  expect([pace.isCatchingUp, pace.maxDelayMs > 0, onCaughtUp.mock.calls.length]).toEqual([true, true, 0]);
  response.resolve();
  await vi.advanceTimersByTimeAsync(0);
  expect([pace.isCatchingUp, pace.maxDelayMs > 0, onCaughtUp.mock.calls.length]).toEqual([false, false, 1]);
});

test('a poll that never ends does not keep it catching up', async () => {
  const pace = createReducedPace();
  pace.after(1000, () => deferred<void>().promise);
  await vi.advanceTimersByTimeAsync(2000);
  pace.setReduced(false);
  await vi.advanceTimersByTimeAsync(5000);
  expect(pace.isCatchingUp).toBe(false);
});
