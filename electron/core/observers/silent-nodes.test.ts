import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { NodeClock } from '../../engines/nodes/node-clock.ts';
import { repeatUntilObserved } from './silent-nodes.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Runs a request whose connection breaks this often, in a node that answers each ping at once. */
async function request(breakCount: number, onBreak: (clock: NodeClock) => void = () => {}): Promise<unknown> {
  const sendPing = () => queueMicrotask(() => clock.handlePong());
  const clock: NodeClock = new NodeClock({ sendPing, getTimeoutFactor: () => 1, onChange: () => {} });
  let count = 0;
  const attempt = async () => {
    if (count++ === breakCount) return 'status';
    onBreak(clock);
    throw new LabError('node/not-running', 'The node has stopped.');
  };
  const result = repeatUntilObserved(clock, attempt, () => false).catch(() => `failed after ${count}`);
  await vi.advanceTimersByTimeAsync(20_000);
  return result;
}

it('repeats a request whose connection has broken', async () => {
  expect(await request(2)).toBe('status');
});

it('goes on while the relay breaks too', async () => {
  expect(await request(10, (clock) => clock.handleBreak())).toBe('status');
});

it('fails if the node is heard all along, or is down', async () => {
  expect(await request(10)).toBe('failed after 3');
  expect(await request(10, (clock) => clock.setDown(true))).toBe('failed after 1');
});
