import { expect, it } from 'vitest';
import { rollbackStepId } from '../../../../shared/model/data.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import { buildSamplePlanInput, runningSampleListing } from '../../../../test/fakes/products/plans.ts';
import { buildViewWithLinkFaults } from '../../../../test/fakes/shared/linked.ts';
import { cluster } from '../../../../test/fakes/shared/replicas.ts';
import type { DataWorkspace } from '../../../engines/nodes/data-workspace.ts';
import type { NodeCommand, Operator, StepTaskContext } from '../../steps/step.ts';
import { procedureStep } from '../commands.ts';
import type { LabContext } from '../lab.ts';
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
    streamScriptOutput: () => [],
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
const plan = async (scripts: DataScripts, lab = labWith()) =>
  (await check(scripts)).plan({
    lab,
    writableNode: 'node-1',
    backupFile: { write: ignore, read: () => [] },
    openWorkspace: async (node) => workspaceOn(node),
    reportFindings: () => {},
    recordReplacementBegun: ignore,
  });

it.for([
  ['rolls back after a failed switch', onAllMembers, 0, 'The switch failed', [rollbackStepId, 'switch-back:restart']],
  ['rolls back after a killed script, which may have committed', onWriter, 137, 'was killed', [rollbackStepId]],
  ['needs no rollback after a script that has failed by itself', onWriter, 1, 'exit code 1', []],
  ['needs no rollback before the members switch', onAllMembers, 137, 'was killed', []],
] as const)('%s', async ([, scripts, exitCode, error, rollback]) => {
  const load = await plan(scripts);
  const run = async () => {
    for (const step of [...load.prepare, ...load.replace])
      if (step.kind === 'procedure') await step.run(operatorWith(exitCode), task);
  };
  await expect(run()).rejects.toThrow(error);
  expect(load.rollBack('node-1').map(({ id }) => id)).toEqual(rollback);
});

it.for(['verify', 'stage'])(
  'fails a rollback whose script `%s` reports lost data, and loads nothing',
  async (script) => {
    const load = await plan({ ...onWriter, prepare: 'stage' });
    const runAll = async (steps: ReturnType<typeof load.rollBack>, operator: Operator) => {
      for (const step of steps) if (step.kind === 'procedure') await step.run(operator, task);
    };
    await runAll([...load.prepare, ...load.replace], operatorWith(0));
    const commands: string[] = [];
    const reporting = (line: string) =>
      ({
        attempt: async ({ words }: NodeCommand) => {
          const command = JSON.stringify(words);
          commands.push(command);
          return { exitCode: 0, stdout: command.includes(script) ? line : '', stderr: '' };
        },
      }) as unknown as Operator;
    const hasLoaded = () => commands.some((command) => command.includes(onWriter.load));

    await expect(runAll(load.rollBack('node-1'), reporting('loss backup:3: a row is rejected\n'))).rejects.toThrow(
      'The earlier data could not be loaded completely: a row is rejected',
    );
    expect(hasLoaded()).toBe(false);
    await runAll(load.rollBack('node-1'), reporting('error backup:3: a comment is rejected\n'));
    expect(hasLoaded()).toBe(true);
  },
);

it.for<Partial<NodeView>>([{ cut: true }, { state: 'paused' }, { state: 'stopped' }])(
  'refuses a member with %o at the check and at the load, if all members have to switch',
  async (away) => {
    await expect(check(onAllMembers, labWith(away))).rejects.toThrow('node-3 is away');
    await expect(plan(onAllMembers, labWith(away))).rejects.toThrow('node-3 is away');
    await expect(plan(onAllMembers, labWith({ ...away, outside: true }))).resolves.toBeDefined();
    await expect(plan(onWriter, labWith(away))).resolves.toBeDefined();
  },
);
