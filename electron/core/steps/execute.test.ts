import { expect, it, vi } from 'vitest';
import { createDockerCommandLines } from '../../engines/docker/command-lines.ts';
import { FakeEngine } from '../../../test/fakes/engines/fake-engine.ts';
import { deferred } from '../../lib/deferred.ts';
import { ExecutionRecord } from './execution-record.ts';
import { executeSteps } from './execute.ts';
import type { Step, StepOf } from './step.ts';

const step = (id: string, beside?: true): StepOf<'commands'> => ({
  kind: 'commands',
  id,
  title: id,
  timeout: 1000,
  chains: [[{ node: 'node-1', words: [id] }]],
  ...(beside === undefined ? {} : { runsWithPrevious: beside }),
});

const specOf = (node: string) => ({
  name: `a-${node}`,
  lab: 'a',
  node,
  image: 'i',
  networks: [],
  needs: [],
  labels: {},
  memoryMiB: 1,
  pids: 1,
  environment: {},
});

/** An engine with a running node. */
async function engineWithNode(traits = {}): Promise<FakeEngine> {
  const engine = new FakeEngine(traits);
  engine.imageTags.add('i');
  await engine.nodes.start(await engine.nodes.create(specOf('node-1'), signal));
  return engine;
}

const { signal } = new AbortController();

async function run(engine: FakeEngine, ...steps: readonly Step[]): Promise<void> {
  const record = new ExecutionRecord(steps, createDockerCommandLines('docker'), 'a');
  const deps = { engine, images: { ensure: async () => '' }, labs: { waitFor: async () => undefined } };
  await executeSteps(record, deps, { signal, onChange: () => undefined });
}

it('runs a step in parallel with the previous one, and the next step after both', async () => {
  const engine = await engineWithNode();
  const log: string[] = [];
  const second = deferred();
  engine.onExec = async ({ command: [id = ''] }) => {
    log.push(`${id} begins`);
    if (id === 'second') second.resolve();
    if (id === 'first') await second.promise;
    log.push(`${id} ends`);
    return {};
  };
  await run(engine, step('first'), step('second', true), step('third'));
  expect(log).toEqual(['first begins', 'second begins', 'second ends', 'first ends', 'third begins', 'third ends']);
});

it('runs the steps beside the first commands while another node is still starting', async () => {
  const engine = await engineWithNode();
  const ran: string[] = [];
  engine.onExec = ({ command }) => (ran.push(...command), {});
  vi.spyOn(engine.nodes, 'start').mockImplementation(async () => {
    await expect.poll(() => ran).toContain('second');
    ran.push('node-2 runs');
  });
  const nodes = ['node-1', 'node-2'].map(specOf);
  const start: Step = { kind: 'nodes', id: 'nodes', title: 'nodes', timeout: 1000, nodes };
  await run(engine, start, { ...step('first'), runsAsEachNodeStarts: true }, step('second', true), step('third'));
  expect(ran).toEqual(['first', 'second', 'node-2 runs', 'third']);
});

it('gives a slow engine more time', async () => {
  const engine = await engineWithNode({ timeoutFactor: 5 });
  const timeouts: number[] = [];
  engine.onExec = ({ options }) => {
    timeouts.push(options.timeoutMs);
    return {};
  };
  await run(engine, step('first'));
  expect(timeouts).toEqual([5000]);
});
