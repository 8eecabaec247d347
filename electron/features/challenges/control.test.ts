import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { runWithControl } from './control.ts';
import { toFinding } from './finding.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const after = <T>(ms: number, value: T) => new Promise<T>((resolve) => setTimeout(() => resolve(value), ms));

/** Runs a test of 20 s, while a script that does nothing takes `scriptMs` on node-2. */
async function check(scriptMs: number, problem: string | null): Promise<string> {
  const result = { exitCode: 0, stdout: '', stderr: '', timedOut: false };
  const lab = { timeoutFactor: 1, runScript: (node: string) => after(node === 'node-2' ? scriptMs : 20, result) };
  const outcome = runWithControl(lab, ['node-1', 'node-2'], () => after(20_000, toFinding(problem))).then(
    ({ seen }) => seen,
    (error: Error) => error.message,
  );
  await vi.advanceTimersByTimeAsync(20_000);
  return outcome;
}

test.each([
  [20, 'Writes keep pausing.', 'Writes keep pausing.'],
  [900, null, ''],
  [900, 'Writes keep pausing.', 'Quorate could not measure the goals, because it did not hear from node-2 in time.'],
  [60_000, 'Writes keep pausing.', 'Quorate could not measure the goals, because it did not hear from node-2 in time.'],
])('with a control of %i ms, reports %j as %j', async (scriptMs, problem, expected) => {
  expect(await check(scriptMs, problem)).toBe(expected);
});
