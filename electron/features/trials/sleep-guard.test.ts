import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { useFakeSleep } from '../../../test/fakes/sleep.ts';
import { ExperimentLab } from '../../../test/fakes/trials/experiment-lab.ts';

let lab: ExperimentLab;
let sleep: (ms: number) => void;
beforeEach(async () => {
  sleep = useFakeSleep();
  lab = await ExperimentLab.open();
});
afterEach(() => void vi.useRealTimers());

const clean = { states: Array(3).fill('running'), links: [], rows: Array(3).fill('mine'), record: null };
const error = { message: 'This computer slept for 3 min, so nothing was measured from then on.' };

test('a drill that the computer sleeps through says so, has no result, and is rolled back', async () => {
  const started = await lab.trials.startDrill('a', { fault: 'kill', target: 'leader', restore: false, limit: 20 });
  await lab.follow(started, 'Wait until writes work and the cluster is stable');
  const sleptAt = Date.now();
  sleep(180_000);
  const ended = await lab.follow(started);
  expect(ended).toMatchObject({ state: 'undone', error, drill: { outcome: null, stoppedAt: sleptAt } });
  expect(ended.drill?.writes.longestGap ?? 0).toBeLessThan(5000);
  expect(lab.stores.drills).toEqual([]);
  expect(await lab.state()).toMatchObject(clean);
});

test('the report of an experiment ends where the computer fell asleep', async () => {
  const started = await lab.start(['wait: 2s', 'wait: 30s']);
  await lab.follow(started, 'Wait 30 s');
  sleep(180_000);
  expect(await lab.follow(started)).toMatchObject({ state: 'undone', error });
  const [report] = lab.stores.reports;
  expect(report).toMatchObject({
    interruption: 'This computer slept for 3 min',
    complete: false,
    gaps: [],
    verdict: 'kept',
  });
  expect(report?.duration).toBeLessThan(5000);
  expect(await lab.state()).toMatchObject(clean);
});
