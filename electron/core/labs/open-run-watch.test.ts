import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { repairsOf } from '../../../shared/verdict/repairs.ts';
import { labView } from '../../../test/e2e/lab/views.ts';
import { changingWarning } from '../runs/lab-lock.ts';
import { proofWarning } from '../../features/trials/beside-trials.ts';
import { OpenRunWatch } from './open-run-watch.ts';

afterEach(() => {
  vi.useRealTimers();
});

it('follows a proof of another process to its end, and then asks no more', async () => {
  vi.useFakeTimers();
  const states = ['running', 'interrupted'] as const;
  const answers = states.map((state) => proofWarning('a', { snapshot: 'proof-1', restores: false, state }));
  const ask = vi.fn(async () => answers.shift() ?? null);
  const watch = new OpenRunWatch(ask, () => undefined);
  const view = labView({ nodes: 3, fate: { 2: 'killed' } });
  const shown = () => {
    const marked = watch.mark({ ...view, warnings: [] });
    return [
      marked.state,
      marked.warnings.map(({ code }) => code).join(),
      repairsOf(marked, [])
        .map((one) => one.do)
        .join(),
    ];
  };
  watch.look();
  expect([watch.settled, shown()[0]]).toEqual([false, 'unknown']);
  await vi.advanceTimersByTimeAsync(0);
  expect(shown()).toEqual(['complete', 'proof/running', '']);
  await vi.advanceTimersByTimeAsync(3000);
  expect(shown()).toEqual(['incomplete', 'proof/interrupted', 'finish']);
  await vi.advanceTimersByTimeAsync(60_000);
  expect([shown(), ask.mock.calls.length]).toEqual([['complete', '', 'start'], 3]);
});

it('advises no repair while another process sets a lab up, but keeps its faults', async () => {
  const watch = new OpenRunWatch(
    async () => changingWarning('a'),
    () => undefined,
  );
  onTestFinished(() => watch.close());
  watch.look();
  await expect.poll(() => watch.settled).toBe(true);
  const warnings = [
    { code: 'node/unfinished', message: '', remedies: [{ do: 'finish' }], unfinished: true },
    { code: 'database/even-voters', message: '' },
    { code: 'node/out-of-memory', message: '' },
  ] as const;
  const view = { ...labView({ nodes: 3, fate: { 2: 'killed' } }), warnings };
  const marked = watch.mark({ ...view, state: 'incomplete' });
  expect([marked.state, marked.warnings.map(({ code }) => code), repairsOf(marked, [])]).toEqual([
    'incomplete',
    ['change/running', 'node/out-of-memory'],
    [],
  ]);
  expect(watch.mark(view).warnings).toEqual(warnings);
});
