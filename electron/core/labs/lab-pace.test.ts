import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ScriptedLab } from '../../../test/fakes/runs/scripted-lab.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';
import { deferred } from '../../lib/deferred.ts';
import type { Pace } from '../../lib/pace.ts';
import { ProblemDebouncer } from '../observers/problem-debouncer.ts';

let lab: ScriptedLab;
let pace: Pace;
beforeEach(async () => {
  lab = await ScriptedLab.open();
  await lab.labs.listSummaries();
  vi.useFakeTimers();
  lab.labs.watch('a', vi.fn(), vi.fn(), { needsUsage: false, allowsReducedPace: true });
  pace = lab.script.context?.pace ?? expect.fail('no pace');
  lab.script.update({});
  await vi.advanceTimersByTimeAsync(11_000);
});
afterEach(() => {
  vi.useRealTimers();
  lab.close();
});

/** Makes a poll due, and returns whether it has run a moment after `cause`. */
async function pollsAfter(cause: () => unknown): Promise<boolean> {
  const poll = vi.fn();
  pace.after(100, poll);
  await vi.advanceTimersByTimeAsync(200);
  await cause();
  await vi.advanceTimersByTimeAsync(200);
  return poll.mock.calls.length > 0;
}

test('a lab on Home is not polled sooner for a change that affects no role or warning', async () => {
  expect(await pollsAfter(() => lab.script.update({ services: new Map([['node-1', ['central']]]) }))).toBe(false);
});

test.for<[string, () => unknown]>([
  ['an event of the engine', () => lab.engine.nodes.kill(lab.getNodeId('node-1'))],
  ['a change of roles', () => lab.script.update({ databases: [cluster(['up', 'up'])] })],
  ['a problem that is timed', () => new ProblemDebouncer(undefined, pace).runRound(0, (lasts) => lasts('x', 2000))],
  ['the opening of its page', () => lab.watch()],
  ['the start of a run', () => lab.labs.setRun('a', 'run-1')],
])('a lab on Home is polled at once after %s', async ([, cause]) => {
  expect(await pollsAfter(cause)).toBe(true);
});

test('the pace stays full while the page is open, and falls when only Home is left', async () => {
  const page = lab.watch();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await pollsAfter(() => undefined)).toBe(true);
  page.undo();
  await vi.advanceTimersByTimeAsync(11_000);
  expect(await pollsAfter(() => undefined)).toBe(false);
});

test.for<[string, () => Promise<unknown>]>([
  ['an inspection', () => lab.labs.inspect('a', { timeoutMs: 5000 })],
  ['a wait', () => lab.labs.waitFor('a', () => null, { timeoutMs: 5000, signal: new AbortController().signal })],
])('%s does not rest on the old results of a reduced pace', async ([, begin]) => {
  const response = deferred<void>();
  pace.after(100, () => response.promise);
  await vi.advanceTimersByTimeAsync(200);
  const onEnd = vi.fn();
  void begin().then(onEnd);
  await vi.advanceTimersByTimeAsync(1000);
  expect(onEnd).not.toHaveBeenCalled();
  response.resolve();
  await vi.advanceTimersByTimeAsync(200);
  expect(onEnd).toHaveBeenCalled();
});
