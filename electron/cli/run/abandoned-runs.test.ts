import { expect, it } from 'vitest';
import { createTrialRecord, type OpenTrial } from '../../features/trials/open-trials.ts';
import type { CliContext } from '../cli.ts';
import { removeAbandonedRuns } from './abandoned-runs.ts';

const record = { ...createTrialRecord('experiment', null), hasApplication: true };

it.for<readonly [string, OpenTrial | null, readonly string[]]>([
  ['ends the experiment of a killed run', { record, isRunning: false }, ['lab.finish shop']],
  ['leaves the experiment of a run that is still running', { record, isRunning: true }, []],
  [
    'leaves an experiment without an application',
    { record: { ...record, hasApplication: false }, isRunning: false },
    [],
  ],
  ['leaves an experiment that awaits a decision', { record: { ...record, process: null }, isRunning: false }, []],
  ['leaves a lab without an experiment', null, []],
])('%s', async ([, trial, expectedCalls]) => {
  const calls: string[] = [];
  let notes = '';
  const cli = {
    engine: {
      networks: { list: async () => [{ lab: 'shop' }] },
      getForLab: async () => ({ clients: { list: async () => [] } }),
    },
    openTrials: { find: async () => trial },
    client: {
      call: async (name: string, { lab }: { lab: string }) => (calls.push(`${name} ${lab}`), { runId: 'run' }),
      subscribe: (_topic: string, _input: object, onView: (view: object) => void) => (
        onView({ state: 'done' }),
        () => {}
      ),
    },
    stderr: { write: (text: string) => (notes += text) },
    signal: new AbortController().signal,
  } as unknown as CliContext;
  await removeAbandonedRuns(cli);
  expect(calls).toEqual(expectedCalls);
  expect(notes).not.toContain('warning');
});
