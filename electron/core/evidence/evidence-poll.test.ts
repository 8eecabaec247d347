import { expect, it, onTestFinished, vi } from 'vitest';
import type { FoundNode } from '../../engines/found-resources.ts';
import { EvidencePoll } from './evidence-poll.ts';

it('repeats a read that has failed soon, and then less and less often', async () => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const seconds: number[] = [];
  const read = () => {
    seconds.push(Date.now() / 1000);
    return Promise.resolve({ gaps: seconds.length < 4 ? ['There is no baseline.'] : [] });
  };
  const poll = new EvidencePoll({ subject: 'files', intervalMs: 60_000, read }, () => undefined);
  poll.setNodes([{ id: 'a', node: 'node-1', state: 'running', since: 0 } as FoundNode]);
  await vi.advanceTimersByTimeAsync(100_000);
  poll.close();
  expect(seconds.map(Math.round)).toEqual([0, 2, 6, 14, 74]);
});
