import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { NodeClock } from './node-clock.ts';

let clock: NodeClock;
/** The round trip of a ping. With `Infinity`, the channel holds it. */
let roundTripMs: number;
let pingCount: number;
const timeOut = vi.fn();
const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);
const release = () => {
  roundTripMs = 1;
  for (let count = clock.unansweredPingCount; count > 0; count--) clock.handlePong();
};

beforeEach(async () => {
  vi.useFakeTimers();
  timeOut.mockClear();
  roundTripMs = 1;
  const sendPing = () => {
    pingCount++;
    if (roundTripMs !== Infinity) setTimeout(() => clock.handlePong(), roundTripMs);
  };
  clock = new NodeClock({ sendPing, getTimeoutFactor: () => 1, onChange: () => {} });
  void clock.waitForContact();
  await pass(1);
  pingCount = 0;
});
afterEach(() => void vi.useRealTimers());

it('times out as soon as a usual timer while the node runs on time', async () => {
  clock.after(3000, timeOut);
  await pass(2990);
  expect(timeOut).not.toHaveBeenCalled();
  await pass(20);
  expect([timeOut.mock.calls.length, clock.silentSince]).toEqual([1, null]);
});

it('sends no ping for a request that is answered at once', async () => {
  const cancel = clock.after(3000, timeOut);
  await pass(100);
  cancel();
  await pass(10_000);
  expect([pingCount, timeOut.mock.calls.length]).toEqual([0, 0]);
});

it.for([300, 3000])('stands still while the channel is held, and then gives a request its %i ms', async (ms) => {
  roundTripMs = Infinity;
  clock.after(ms, timeOut);
  await pass(60_000);
  expect(clock.silentSince).not.toBeNull();
  release();
  await pass(ms - 10);
  expect([timeOut.mock.calls.length, clock.silentSince, clock.lapseCount]).toEqual([0, null, 1]);
  await pass(30);
  expect(timeOut).toHaveBeenCalledOnce();
});

it('stays silent without a break while every ping is late', async () => {
  roundTripMs = 2500;
  clock.after(1000, timeOut);
  await pass(3000);
  const { silentSince } = clock;
  await pass(30_000);
  expect([silentSince === null, clock.silentSince, timeOut.mock.calls.length]).toEqual([false, silentSince, 0]);
});

it('runs on once the engine says that the node is down', async () => {
  roundTripMs = Infinity;
  clock.after(3000, timeOut);
  await pass(5000);
  clock.setDown(true);
  await pass(3000);
  expect([timeOut.mock.calls.length, clock.silentSince]).toEqual([1, null]);
});
