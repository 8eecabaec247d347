import { beforeEach, expect, it, vi } from 'vitest';
import type { LabView } from '../../../shared/model/lab.ts';
import { FakeEngine } from '../../../test/fakes/engines/fake-engine.ts';
import type { FakeExec } from '../../../test/fakes/engines/fake-exec.ts';
import { database, replica } from '../../../test/fakes/shared/replicas.ts';
import { createDockerCommandLines } from '../../engines/docker/command-lines.ts';
import { EngineTimeoutError } from '../../engines/docker/errors.ts';
import type { ExecResult } from '../../engines/node-access.ts';
import { waitForView } from '../labs/view-waits.ts';
import { commandsStep, nodeCommand, withOwnTimeout } from '../recipes/commands.ts';
import { executeSteps } from './execute.ts';
import { ExecutionRecord } from './execution-record.ts';
import type { ExecutionDeps } from './execution.ts';
import type { Step } from './step.ts';

beforeEach(() => {
  vi.useFakeTimers();
  databases = [];
  return () => vi.useRealTimers();
});

type Program = (exec: FakeExec) => Promise<Partial<ExecResult>>;

const after =
  (seconds: number, result: Partial<ExecResult> = {}): Program =>
  () =>
    new Promise((resolve) => setTimeout(resolve, seconds * 1000, result));
const hang: Program = () => new Promise(() => {});
const idle = after(1, { stdout: '0' });
const starved = after(1, { stdout: '0.9' });

let databases: LabView['databases'];
const labs: ExecutionDeps['labs'] = {
  waitFor: (lab, unmet, options) =>
    waitForView(
      lab,
      ({ onView }) => {
        const timer = setInterval(() => onView({ observed: true, databases } as LabView), 1000);
        return () => clearInterval(timer);
      },
      { ...options, unmet },
    ),
};

const images = { ensure: async () => '' };
const { signal } = new AbortController();
const names = { name: 'a-node-1', lab: 'a', node: 'node-1', image: 'i' };
const nodeSpec = { ...names, networks: [], needs: [], labels: {}, memoryMiB: 1, pids: 1, environment: {} };

/** Runs a step in a node whose commands and probes behave like these programs. */
async function run(step: Step, command: Program, probe: Program) {
  const engine = new FakeEngine();
  engine.imageTags.add('i');
  await engine.nodes.start(await engine.nodes.create(nodeSpec, signal));
  engine.onExec = (exec) => (exec.command[0] === 'perl' ? probe : command)(exec);
  const record = new ExecutionRecord([step], createDockerCommandLines('docker'), 'a');
  const notes = new Set<string | undefined>();
  const onChange = () => void notes.add(record.buildStepViews()[0]?.note);
  const ended = executeSteps(record, { engine, images, labs }, { signal, onChange }).catch(() => undefined);
  await vi.advanceTimersByTimeAsync(800_000);
  await ended;
  const [view] = record.buildStepViews();
  return {
    outcome: view?.error?.code ?? view?.state,
    seconds: Math.round(((view?.endedAt ?? 0) - (view?.startedAt ?? 0)) / 1000),
    saidSlow: [...notes].some((note) => note?.startsWith('the machine is slow')),
    isSlowAtEnd: view?.isSlow === true,
  };
}

const initdb = commandsStep('initdb', 'Create', [[nodeCommand('node-1', 'initdb')]]);
const printing =
  (getLine: (second: number) => string): Program =>
  (exec) => {
    for (let second = 1; second < 200; second++)
      setTimeout(() => exec.options.onOutput?.(getLine(second)), second * 1000);
    return hang(exec);
  };

it.for<[string, Program, Program, string, number, boolean]>([
  ['a hung command fails on time', hang, idle, 'command/timeout', 60, false],
  ['a probe that fails extends nothing', hang, after(0, { exitCode: 127 }), 'command/timeout', 60, false],
  ['a starved command may take longer', after(200), starved, 'done', 200, true],
  ['a slow engine may take longer', after(200), hang, 'done', 200, true],
  ['a starved command has a limit', hang, after(1, { stdout: '1' }), 'command/timeout', 660, true],
  ['repeated output is no progress', printing(() => 'waiting'), idle, 'command/timeout', 60, false],
  ['new output doubles the timeout at most', printing((second) => `${second} %`), idle, 'command/timeout', 120, false],
])('%s', async ([, command, probe, outcome, seconds, saidSlow]) => {
  expect(await run(initdb, command, probe)).toEqual({ outcome, seconds, saidSlow, isSlowAtEnd: false });
});

it('starts a node again if the engine has let the request time out', async () => {
  const engine = new FakeEngine();
  engine.imageTags.add('i');
  vi.spyOn(engine.nodes, 'start').mockRejectedValueOnce(new EngineTimeoutError('start the node', 60_000));
  const step: Step = { kind: 'nodes', id: 'nodes', title: 'Start', timeout: 120_000, nodes: [nodeSpec] };
  const record = new ExecutionRecord([step], createDockerCommandLines('docker'), 'a');
  await executeSteps(record, { engine, images, labs }, { signal, onChange: () => {} });
  expect((await engine.list('a')).nodes).toMatchObject([{ state: 'running' }]);
});

it('probes nothing during a quick step', async () => {
  const probe = vi.fn<Program>(idle);
  expect(await run(initdb, after(4), probe)).toMatchObject({ outcome: 'done' });
  expect(probe).not.toHaveBeenCalled();
});

it.for<[Program, boolean, string, number]>([
  [idle, false, 'step/timeout', 60],
  [starved, false, 'done', 150],
  [idle, true, 'done', 150],
])(
  'extends a wait only on a slow machine, or while a node is silent: %#',
  async ([probe, isSilent, outcome, seconds]) => {
    if (isSilent) databases = [database([replica(1, { answers: false, asking: true, silentSince: 0 })])];
    const metAt = Date.now() + 150_000;
    const unmet = () => (Date.now() < metAt ? 'no leader' : null);
    const wait: Step = { kind: 'wait', id: 'wait', title: 'Wait', timeout: 60_000, unmet, exportedCommands: [] };
    expect(await run(wait, hang, probe)).toMatchObject({ outcome, seconds });
  },
);

it.for<[boolean, Program, number]>([
  [true, starved, 80],
  [true, idle, 20],
  [false, starved, 20],
])(
  'repeats a command that gives up by itself only if that is safe and the machine is slow: %#',
  async ([isSafe, probe, seconds]) => {
    const command = nodeCommand('node-1', 'waitready', '--timeout=20');
    const step = commandsStep('ready', 'Wait', [[isSafe ? withOwnTimeout(command) : command]]);
    expect(await run(step, after(20, { exitCode: 1 }), probe)).toMatchObject({ outcome: 'command/failed', seconds });
  },
);
