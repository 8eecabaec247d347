import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { listExperimentFindings } from '../../../../shared/experiment/report-text.ts';
import type { ApplicationReport } from '../../../../shared/model/application.ts';
import { ExperimentLab } from '../../../../test/fakes/trials/experiment-lab.ts';
import { withoutHeldOutput } from '../experiment/silences.ts';

let lab: ExperimentLab;
beforeEach(async () => {
  lab = await ExperimentLab.open();
});
afterEach(() => void vi.useRealTimers());

const seconds = (count: number) => vi.advanceTimersByTimeAsync(count * 1000);

async function hold(count: number, ...nodes: readonly string[]): Promise<void> {
  const release = lab.channels.hold(...nodes);
  await seconds(count);
  release();
}

async function startDrill() {
  const started = await lab.trials.startDrill('a', { fault: 'kill', target: 'node-2', restore: false, limit: 60 });
  await lab.follow(started, 'Wait until writes work and the cluster is stable');
  return started;
}

test('a drill does not take a silent channel for downtime', async () => {
  const started = await startDrill();
  await hold(10, 'node-1', 'node-3');
  const ended = await lab.follow(started);
  expect(ended).toMatchObject({ state: 'undone', drill: { outcome: null, writes: { failed: 0 } } });
  expect(ended.error?.message).toMatch(/^Quorate could not measure the downtime/);
  expect(lab.stores.drills).toEqual([]);
});

test('the downtime of a drill keeps its length if the silence lies between failures', async () => {
  const started = await startDrill();
  lab.needsLogin = true;
  await seconds(3);
  await hold(10, 'node-1', 'node-3');
  await seconds(5);
  lab.needsLogin = false;
  const { drill } = await lab.follow(started);
  expect(drill?.outcome).toBe('recovered');
  expect(drill?.writes.longestGap).toBeGreaterThan(17_000);
});

test('a pause in the output of an application is not its own if it ends with a silence', () => {
  const [own, held] = [10_000, 30_000].map((to) => ({ from: to - 8000, to, faults: ['Kill'], hasErrors: false }));
  const report = { stalls: [own, held], longestSilence: held } as unknown as ApplicationReport;
  const silences = [{ node: 'node-1', from: 22_000, to: 30_100 }];
  expect(withoutHeldOutput(report, silences)).toEqual({ stalls: [own], longestSilence: null });
});

test('an experiment reports a silent primary as unobserved, and a killed one as a gap', async () => {
  const started = await lab.start(['wait: 30s', 'kill: node-1', 'wait: 5s', 'start: node-1', 'wait: 5s'], true);
  await lab.follow(started, 'Wait 30 s');
  await seconds(2);
  await hold(10, 'node-1');
  await lab.follow(started);
  const [report] = lab.stores.reports;
  expect(report?.unobserved).toMatchObject([{ node: 'node-1' }]);
  expect(report?.gaps.map(({ from }) => from > 29_000)).toEqual([true]);
  expect(report && listExperimentFindings(report)).toContainEqual(expect.stringContaining('heard nothing from node-1'));
});
