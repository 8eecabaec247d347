import { expect, it, onTestFinished, vi } from 'vitest';
import { LabError } from '../../../../shared/errors.ts';
import { ClusterQuery } from './cluster-query.ts';

it('asks a calm cluster less often, until there is an event or another answer', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const ask = vi.fn(async () => 'Online');
  const pace = { intervalMs: 1000, idleIntervalMs: 5000, timeoutMs: 1000, retryDelayMs: 1000 };
  const query = new ClusterQuery({
    sourceLabel: '',
    timing: pace,
    now: () => Date.now(),
    listCandidates: () => [1],
    query: ask,
    onChange: () => {},
  });
  const inTenSeconds = async () => {
    ask.mockClear();
    await vi.advanceTimersByTimeAsync(10_000);
    return ask.mock.calls.length;
  };
  query.pollNow();
  expect([await inTenSeconds(), await inTenSeconds(), await inTenSeconds()]).toEqual([10, 6, 2]);
  query.pollNow();
  expect([await inTenSeconds(), await inTenSeconds(), await inTenSeconds()]).toEqual([10, 6, 2]);
  ask.mockResolvedValue('Offline');
  expect([await inTenSeconds(), await inTenSeconds()]).toEqual([6, 10]);
});

/** A query of the nodes a, b and c. Only those in `working` respond. */
function threeNodes(working: string[], silent: string[] = []) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const asked: string[] = [];
  const query = new ClusterQuery({
    sourceLabel: '',
    timing: { intervalMs: 1000, idleIntervalMs: 1000, timeoutMs: 1000, retryDelayMs: 1000 },
    now: () => Date.now(),
    listCandidates: () => ['a', 'b', 'c'],
    isSilent: (node) => silent.includes(node),
    query: async (node) => {
      asked.push(node);
      if (working.includes(`${node} holds`)) await new Promise(() => {});
      if (!working.includes(node)) throw new LabError('step/timeout', `${node} does not respond`);
      return 'Online';
    },
    onChange: () => {},
  });
  query.pollNow();
  return { query, asked };
}

it('asks all nodes in turn while none responds', async () => {
  const { query, asked } = threeNodes([]);
  await vi.advanceTimersByTimeAsync(5000);
  expect(asked.join('')).toBe('abcabc');
  expect(query.lastFailure).toEqual({ node: 'c', text: 'c does not respond' });
});

it('goes straight to the node that responded last when the best one fails again', async () => {
  const { query, asked } = threeNodes(['c']);
  await vi.advanceTimersByTimeAsync(6000);
  expect(asked.join('')).toBe('abcacac');
  expect([query.observed.answers, query.lastFailure]).toEqual([true, null]);
});

it('leaves a query to a node that falls silent, without calling that a failure', async () => {
  const silent: string[] = [];
  const { query, asked } = threeNodes(['a holds', 'b'], silent);
  silent.push('a');
  query.pollNow();
  await vi.advanceTimersByTimeAsync(1500);
  expect([asked.join(''), query.value, query.lastFailure]).toEqual(['abb', 'Online', null]);
});
