import { expect, it } from 'vitest';
import { describeResult } from '../describe-result.ts';
import { writingText } from './text.ts';

const counts = { acknowledged: 120, failed: 4, atRisk: 0, lost: 0, unchecked: 0, longestPause: null };
const clean = { lab: 'a', at: 0, until: 1, hasEnded: true, problem: null, ...counts };

it.each([
  [{}, 'ok', 'No write lost'],
  [{ hasEnded: false }, null, 'No write lost so far'],
  [{ lost: 3, atRisk: 2 }, 'danger', '3 of 120 writes lost'],
  [{ atRisk: 2 }, 'warn', '2 writes at risk'],
  [{ lost: null }, 'warn', 'Unknown whether writes were lost'],
  [{ unchecked: 1 }, 'warn', 'Unknown whether writes were lost'],
  [{ acknowledged: 0 }, 'warn', 'No write was acknowledged'],
])('only has a check mark if all writes were found: %o', (more, mark, title) => {
  expect(writingText.getOutcome({ ...clean, ...more })).toEqual({ mark, title });
});

it('does not say "so far" once it was interrupted', () => {
  const stop = { how: 'interrupted', title: 'Keep writing', cause: null } as const;
  const figures = { ...clean, hasEnded: false };
  expect(describeResult({ kind: 'writing', id: 'a', lab: 'a', at: 0, figures, stop })).toMatchObject({
    mark: 'warn',
    title: 'No write lost, then interrupted',
    summary: expect.stringContaining('Later writes were not counted') as unknown,
  });
});

it('does not count the time asleep as writing, and names it', () => {
  expect(writingText.getSummary?.({ ...clean, at: 0, until: 83_000, asleepMs: 60_000 }, false)).toMatch(
    /^A client wrote for 23(\.0)?\ss\. Nothing was written for another (1\smin|60).*, while this computer slept/,
  );
});
