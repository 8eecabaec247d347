import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { listRepairs } from '../../../shared/verdict/repairs.ts';
import { labView } from '../../../test/e2e/lab/views.ts';
import { buildOtherProcessWarning } from './status/excuses/node-work.ts';
import { buildProofWarning } from '../../features/trials/trial-hooks.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabObservers } from './lab-observers.ts';
import { OpenRunWatch } from './open-run-watch.ts';
import { withOpenRun } from './status/collect/open-run.ts';

const annotate = (openRunWatch: OpenRunWatch, view: LabView) =>
  withOpenRun(view, { observers: { openRunWatch } as LabObservers });

afterEach(() => {
  vi.useRealTimers();
});

it('follows a proof of another process to its end, and then asks no more', async () => {
  vi.useFakeTimers();
  const states = ['running', 'interrupted'] as const;
  const answers = states.map((state) => buildProofWarning('a', { snapshot: 'proof-1', restores: false, state }));
  const ask = vi.fn(async () => answers.shift() ?? null);
  const watch = new OpenRunWatch(ask, () => undefined);
  const view = labView({ nodes: 3, fate: { 2: 'killed' } });
  const shown = () => {
    const marked = annotate(watch, { ...view, warnings: [] });
    return [
      marked.state,
      marked.warnings.map(({ code }) => code).join(),
      listRepairs(marked, [])
        .map((one) => one.do)
        .join(),
    ];
  };
  watch.poll();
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
    async () => buildOtherProcessWarning('a'),
    () => undefined,
  );
  onTestFinished(() => watch.close());
  watch.poll();
  await expect.poll(() => watch.settled).toBe(true);
  const warnings = [{ code: 'node/out-of-memory', message: '' }] as const;
  const view = { ...labView({ nodes: 3, fate: { 2: 'killed' } }), warnings };
  const marked = annotate(watch, { ...view, state: 'incomplete' });
  expect([marked.state, marked.warnings.map(({ code }) => code), listRepairs(marked, [])]).toEqual([
    'incomplete',
    ['change/running', 'node/out-of-memory'],
    [],
  ]);
  expect(annotate(watch, view).warnings).toEqual(warnings);
});
