import { expect, it, onTestFinished, vi } from 'vitest';
import { ClusterQuery } from './cluster-query.ts';

it('asks a calm cluster less often, until there is an event or another answer', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const ask = vi.fn(async () => 'Online');
  const pace = { every: 1000, calm: 5000, answer: 1000, retry: 1000 };
  const query = new ClusterQuery({
    source: '',
    pace,
    now: () => Date.now(),
    nodes: () => [1],
    ask,
    onChange: () => {},
  });
  const inTenSeconds = async () => {
    ask.mockClear();
    await vi.advanceTimersByTimeAsync(10_000);
    return ask.mock.calls.length;
  };
  query.now();
  expect([await inTenSeconds(), await inTenSeconds(), await inTenSeconds()]).toEqual([10, 6, 2]);
  query.now();
  expect([await inTenSeconds(), await inTenSeconds(), await inTenSeconds()]).toEqual([10, 6, 2]);
  ask.mockResolvedValue('Offline');
  expect([await inTenSeconds(), await inTenSeconds()]).toEqual([6, 10]);
});
