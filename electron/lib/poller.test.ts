import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Poller } from './poller.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Each poll takes 100 ms, and resolves to the next of these pauses. */
function open(...pausesMs: number[]) {
  const [startedAt, starts, onPolled] = [Date.now(), [] as number[], vi.fn()];
  const poller = new Poller(async () => {
    starts.push(Date.now() - startedAt);
    await new Promise((resolve) => setTimeout(resolve, 100));
    return pausesMs.shift() ?? null;
  }, onPolled);
  poller.request();
  return { poller, starts, onPolled };
}

it('pauses for as long as each poll says, and ends with the first that names no pause', async () => {
  const { starts, onPolled } = open(1000, 50);
  await vi.advanceTimersByTimeAsync(60_000);
  expect([starts, onPolled.mock.calls.length]).toEqual([[0, 1100, 1250], 3]);
});

it('answers the requests during a poll with one further poll', async () => {
  const { poller, starts } = open(1000);
  poller.request();
  poller.request();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(starts).toEqual([0, 100]);
});

it('neither reports nor polls once it is closed', async () => {
  const { poller, starts, onPolled } = open(1000);
  poller.close();
  await vi.advanceTimersByTimeAsync(60_000);
  poller.request();
  expect([starts, onPolled.mock.calls.length]).toEqual([[0], 0]);
});
