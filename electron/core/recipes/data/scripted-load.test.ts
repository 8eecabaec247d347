import { expect, it } from 'vitest';
import type { NodeView } from '../../../../shared/model/node.ts';
import { buildSamplePlanInput, runningSampleListing } from '../../../../test/fakes/products/plans.ts';
import { buildViewWithLinkFaults } from '../../../../test/fakes/shared/linked.ts';
import { cluster } from '../../../../test/fakes/shared/replicas.ts';
import type { DataWorkspace } from '../../../engines/nodes/data-workspace.ts';
import type { NodeCommand, Operator, StepTaskContext } from '../../steps/step.ts';
import { procedureStep } from '../commands.ts';
import type { LabContext } from '../lab.ts';
import type { DataLoad, LoadContext } from './data.ts';
import { createScriptedData } from './scripted-data.ts';
import type { DataScripts } from './scripts.ts';

const onWriter: DataScripts = {
  database: 'nb',
  accepts: [],
  save: 'dump',
  check: 'verify',
  prepare: null,
  load: 'import',
};
const onAllMembers: DataScripts = {
  ...onWriter,
  planSwitchToStagedData: () => [
    procedureStep('restart', 'Restart', () => Promise.reject(new Error('The switch failed.'))),
  ],
};
const task = { signal: new AbortController().signal, note: () => {} } as unknown as StepTaskContext;
const ignore = async () => {};

const workspaceOn = (node: string) =>
  ({
    node,
    folder: '/data',
    scriptCommand: (...words: string[]) => words,
    unpackCommand: () => ['unpack'],
    streamScriptOutput: (script: string) => [script],
    uploadInput: ignore,
  }) as unknown as DataWorkspace;

/** Only the script `load` can fail. */
const operatorWith = (loadExitCode: number) =>
  ({
    attempt: async ({ words }: NodeCommand) => ({
      exitCode: JSON.stringify(words).includes(onWriter.load) ? loadExitCode : 0,
      stdout: '',
      stderr: '',
    }),
  }) as unknown as Operator;

function labWith(third: Partial<NodeView> = {}): LabContext {
  const view = buildViewWithLinkFaults([cluster(['up', 'up', 'up'])], []);
  const nodes = view.nodes.map((one) => (one.name === 'node-3' ? { ...one, ...third } : one));
  return buildSamplePlanInput('ovn-raft', { resources: runningSampleListing, view: { ...view, nodes } });
}

const check = (scripts: DataScripts, lab = labWith()) =>
  createScriptedData(scripts).check(
    { ...task, lab, workspace: workspaceOn('node-1'), operator: operatorWith(0) },
    { fileNamesText: 'shop.db', addsToExistingData: false, requireMemory: () => {} },
  );

/** Checks the file in a healthy lab, and plans its load into this one. */
const plan = async (scripts: DataScripts, lab = labWith(), context: Partial<LoadContext> = {}) =>
  (await check(scripts)).plan({
    lab,
    writableNode: 'node-1',
    backupFile: { id: '7', write: ignore },
    openWorkspace: async (node) => workspaceOn(node),
    reportFindings: () => {},
    recordReplacementBegun: ignore,
    ...context,
  });

async function runAll({ prepare, replace }: DataLoad, operator: Operator): Promise<void> {
  for (const step of [...prepare, ...replace]) if (step.kind === 'procedure') await step.run(operator, task);
}

it.for([
  ['may have replaced the data after a failed switch', onAllMembers, 0, 'The switch failed', true],
  ['may have replaced the data after a killed script', onWriter, 137, 'was killed', true],
  ['has replaced nothing after a script that has failed by itself', onWriter, 1, 'exit code 1', false],
  ['has replaced nothing before the members switch', onAllMembers, 137, 'was killed', false],
] as const)('%s', async ([, scripts, exitCode, error, hasBegun]) => {
  const records: boolean[] = [];
  const load = await plan(scripts, labWith(), { recordReplacementBegun: async (one) => void records.push(one) });
  await expect(runAll(load, operatorWith(exitCode))).rejects.toThrow(error);
  expect(records.at(-1)).toBe(hasBegun);
});

it('has only the node that accepts writes keep the data of the switch', async () => {
  const kept: unknown[] = [];
  const attempt = async ({ node, environment }: NodeCommand) => {
    if (environment?.['loadId'] !== undefined) kept.push([node, environment['QUORATE_REPLACED']]);
    return { exitCode: 0, stdout: '', stderr: '' };
  };
  await runAll(await plan({ ...onWriter, planSwitchToStagedData: () => [] }), { attempt } as unknown as Operator);
  expect(kept).toEqual([
    ['node-1', '/var/tmp/quorate-replaced.7'],
    ['node-2', undefined],
    ['node-3', undefined],
  ]);
});

it.for<Partial<NodeView>>([{ cut: true }, { state: 'paused' }, { state: 'stopped' }])(
  'refuses a member with %o at the check and at the load, if all members have to switch',
  async (away) => {
    await expect(check(onAllMembers, labWith(away))).rejects.toThrow('node-3 is away');
    await expect(plan(onAllMembers, labWith(away))).rejects.toThrow('node-3 is away');
    await expect(plan(onAllMembers, labWith({ ...away, outside: true }))).resolves.toBeDefined();
    await expect(plan(onWriter, labWith(away))).resolves.toBeDefined();
  },
);
