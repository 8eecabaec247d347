import { expect, it, onTestFinished, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import { labelKeys } from '../../engines/labels.ts';
import { thisProcess } from '../../lib/process-liveness.ts';
import { toFinding } from './finding.ts';
import { LossTests } from './loss-tests.ts';
import type { ChallengeRecord } from './record.ts';
import { listAllowedLosses } from './survival.ts';

function createLab(lossTest?: ChallengeRecord['lossTest'], labId = 'first') {
  const nodes = ['node-1', 'node-2'].map((node) => ({ node, state: 'running', attachedNetworks: ['net'] }));
  const state = {
    record: { lab: 'quiz', labId: 'first', lossTest } as ChallengeRecord,
    actions: [] as string[],
    refusals: 0,
  };
  const networks = [{ labels: { [labelKeys.labId]: labId } }];
  const act = async (_: string, { node, action, force }: { node: string; action: NodeAction; force: boolean }) => {
    if (action !== 'cut' && !force && state.refusals-- > 0)
      throw new LabError('input/invalid', 'Data would be lost.', { reason: 'loses-data' });
    state.actions.push(`${action} ${node}, with [${state.record.lossTest?.lost.join()}] stored`);
    const target = nodes.find((one) => one.node === node)!;
    if (action === 'start') target.state = 'running';
    else target.attachedNetworks = action === 'cut' ? [] : ['net'];
  };
  const guardLossTestInBackground = vi.fn(() => Promise.resolve());
  const tests = new LossTests(
    { find: () => state.record, update: async (_, change) => void (state.record = change(state.record)) },
    { client: { call: act }, engine: { list: async () => ({ nodes, networks }) }, guardLossTestInBackground } as never,
  );
  const lab = {
    usableNodes: ['node-1', 'node-2'],
    isHeadlineStable: true,
    applyChange: async (work: () => Promise<unknown>) => void (await work()),
    waitUntil: async (_: number, isMet: () => boolean | Promise<boolean>) => isMet(),
  };
  const loseFirstNode = (whileLost: () => Promise<void>) =>
    tests.run(state.record, lab, async (loseNodes) => {
      await loseNodes(['node-1'], { whileLost, isRecovered: () => true, recoveryTimeoutMs: 1 });
      return toFinding(null);
    });
  return { nodes, state, tests, loseFirstNode, guardLossTestInBackground };
}

it('stores a loss before it begins, and ends it even if the test fails', async () => {
  const { state, loseFirstNode, guardLossTestInBackground } = createLab();
  await expect(loseFirstNode(() => Promise.reject(new Error('cancelled')))).rejects.toThrow('cancelled');
  expect(state.actions).toEqual(['cut node-1, with [node-1] stored', 'reconnect node-1, with [node-1] stored']);
  expect(state.record.lossTest).toBeUndefined();
  expect(guardLossTestInBackground).toHaveBeenCalledOnce();
});

it('waits until the guard lets a node return, and leaves it out if that never happens', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const outcomes: unknown[] = [];
  for (const refusals of [3, Infinity]) {
    const { nodes, state, loseFirstNode } = createLab();
    state.refusals = refusals;
    const ending = loseFirstNode(() => Promise.resolve()).then(
      () => 'done',
      ({ message }: Error) => message,
    );
    await vi.runAllTimersAsync();
    outcomes.push([await ending, nodes[0]?.attachedNetworks, state.record.lossTest?.lost]);
  }
  expect(outcomes).toEqual([
    ['done', ['net'], undefined],
    ['Data would be lost.', [], ['node-1']],
  ]);
});

it('refuses a second check during a loss', async () => {
  const { tests, loseFirstNode } = createLab();
  await loseFirstNode(() => expect(tests.finishInterrupted('quiz')).rejects.toMatchObject({ code: 'lab/busy' }));
});

it('brings back the node of a killed check, even if it was fenced, but not one that the learner has cut', async () => {
  const beforeLastBoot = { ...thisProcess(), pid: process.pid + 1, at: 0 };
  const { nodes, state, tests } = createLab({ process: beforeLastBoot, lost: ['node-1'], running: ['node-1'] });
  for (const node of nodes) Object.assign(node, { state: 'exited', attachedNetworks: [] });
  await tests.guard('quiz', new AbortController().signal);
  expect(state.actions.map((action) => action.split(',')[0])).toEqual(['reconnect node-1', 'start node-1']);
  expect(state.record.lossTest).toBeUndefined();
});

it('starts no node of a later lab after a killed check', async () => {
  const beforeLastBoot = { ...thisProcess(), pid: process.pid + 1, at: 0 };
  const { nodes, state, tests } = createLab({ process: beforeLastBoot, lost: [], running: ['node-1'] }, 'second');
  for (const node of nodes) node.state = 'exited';
  await expect(tests.guard('quiz', new AbortController().signal)).rejects.toMatchObject({ reason: 'lab-replaced' });
  expect(state.actions).toEqual([]);
});

it.each([
  [1, 'a b c', ['b', 'c', 'a']],
  [2, 'a b c d e', ['b c', 'd e', 'e a']],
  [0, 'b c', ['b', 'c']],
  [0, '', []],
])('with the margin %i, tests the loss of each of "%s", and of the leader last', (margin, nodes, expected) => {
  const client = { lab: { headline: { expendable: nodes.split(' ').filter(Boolean) } }, roles: { leader: 'a' } };
  expect(listAllowedLosses(client as never, { margin }).map((loss) => loss.join(' '))).toEqual(expected);
});
