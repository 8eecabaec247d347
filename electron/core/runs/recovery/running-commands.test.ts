import { beforeEach, describe, expect, it } from 'vitest';
import { FakeEngine } from '../../../../test/fakes/engines/fake-engine.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { deferred } from '../../../lib/deferred.ts';
import type { ExecResult } from '../../../engines/node-access.ts';
import {
  imageAndNetworkSteps,
  nodesStep,
  listNodesToDeploy,
  getNodeAddresses,
  type NodeKind,
} from '../../recipes/lab-objects.ts';
import { microovn } from '../../../products/ovn/microovn/microovn.ts';
import { ovnPacemaker } from '../../../products/ovn/pacemaker/ovn-pacemaker.ts';
import { defineRecipe } from '../../recipes/define-recipe.ts';
import type { RecipeAction } from '../../recipes/recipe.ts';
import { Runs } from '../runs.ts';

const kind: NodeKind = {
  image: 'toy',
  needs: [],
  maxProcesses: 10,
  networks: [{ role: 'mgmt', title: 'Management' }],
};

let engine: FakeEngine;
let runs: Runs;
/** What happened, in order: `plan`, `inspect`, and the commands on nodes. */
let log: string[];

const plan = () => {
  log.push('plan');
  return [];
};
const action: RecipeAction = {
  info: { id: 'action', title: 'Flow', help: '', group: '', on: 'lab', parameters: [] },
  plan,
};
const recipe = defineRecipe({
  info: {
    kind: 'toy',
    title: 'Toy',
    summary: '',
    defaultNodes: 3,
    databases: [],
    parameters: [],
    console: [],
    privileges: [],
    canResize: true,
  },
  image: 'toy',
  networks: () => kind.networks,
  planDeploy: ({ request, subnets, image, resources }) => {
    log.push('plan');
    const places = listNodesToDeploy({ request, resources }).map((node) => getNodeAddresses(node, subnets));
    return [...imageAndNetworkSteps(request, subnets, 'toy', kind), nodesStep(request, places, { ...kind, image })];
  },
  planAddMember: plan,
  planRemoveMember: plan,
  buildIdleWaitCommand: (node) => ({ node, words: ['until-idle', node] }),
  actions: [action],
  observe: () => {
    throw new Error('Not used.');
  },
});

/** A lab of three nodes, of which node-3 is paused. */
beforeEach(async () => {
  engine = new FakeEngine();
  engine.imageTags.add('quorate/toy:1');
  log = [];
  const tag = () => Promise.resolve('quorate/toy:1');
  runs = new Runs({
    engine,
    labs: {
      requireResources: (lab) => engine.list(lab),
      inspect: (name) => {
        log.push('inspect');
        const view = { name, nodes: [], databases: [], members: [], state: 'complete' };
        return Promise.resolve(view as unknown as LabView);
      },
      keepObserving: () => () => undefined,
      waitFor: () => Promise.resolve(),
      setRun: () => undefined,
      recordEvent: () => undefined,
    },
    images: { tag, ensure: tag },
    recipes: new Map([['toy', recipe]]),
    closeTerminals: () => 0,
  });
  await runs.waitUntilSettled((await runs.deploy({ recipe: 'toy', name: 'a' })).runId);
  for (const { id, node } of (await engine.list('a')).nodes) if (node === 'node-3') await engine.nodes.pause(id);
  log = [];
  engine.onExec = ({ command }) => {
    log.push(command.join(' '));
    return {};
  };
});

/**
 * A command is running on this node. The first question whether it is idle times out, and the step gets this result.
 */
function runCommandOn(node: string, result: Partial<ExecResult> = {}): void {
  engine.onExec = ({ command, options }) => {
    log.push(command.join(' '));
    if (command[1] !== node) return {};
    return (options.timeoutMs ?? 0) < 10_000 ? { exitCode: 124, timedOut: true } : result;
  };
}

const changes = {
  'finishing a lab': () => runs.finish('a'),
  'adding a node': () => runs.addMember('a'),
  'removing a node': () => runs.removeMember('a', 'node-2', false),
  'an action': () => runs.startAction('a', { action: 'action' }),
} as const;

describe.each(Object.entries(changes))('%s', (_what, change) => {
  it('is planned immediately if no commands are running on the nodes', async () => {
    const run = await runs.waitUntilSettled((await change()).runId);
    expect(run.state).toBe('done');
    expect(run.steps.map(({ id }) => id)).not.toContain('rest');
    const asked = log.slice(0, log.indexOf('plan')).filter((one) => one.startsWith('until-idle'));
    expect(asked.toSorted()).toEqual(['until-idle node-1', 'until-idle node-2']);
  });

  it('waits for running commands in its first step, and is planned when they have ended', async () => {
    runCommandOn('node-2');
    const run = await runs.waitUntilSettled((await change()).runId);
    expect(run).toMatchObject({ state: 'done', title: expect.stringMatching(/ a$|^Flow$/) as string });
    expect(run.steps[0]).toMatchObject({
      id: 'rest',
      state: 'done',
      on: 'node-2',
      commands: [{ line: 'until-idle node-2' }],
    });
    expect(log.indexOf('plan')).toBeGreaterThan(log.lastIndexOf('until-idle node-2'));
  });

  it('names the command that does not end, and can be retried', async () => {
    runCommandOn('node-2', { exitCode: 124, stdout: '? pcs status\n? pcs cluster setup a node-1\n' });
    const { runId } = await change();
    const failed = await runs.waitUntilSettled(runId);
    expect(failed.error?.message).toBe('A command is still running on node-2: ? pcs cluster setup a node-1');
    expect(log).not.toContain('plan');
    runCommandOn('node-2');
    await runs.retry(runId);
    expect((await runs.waitUntilSettled(runId)).state).toBe('done');
    expect(log).toContain('plan');
  });

  it('changes nothing if it is cancelled while it waits', async () => {
    const waiting = deferred();
    engine.onExec = ({ options }) => {
      if ((options.timeoutMs ?? 0) < 10_000) return { exitCode: 124, timedOut: true };
      waiting.resolve();
      return new Promise((_resolve, reject) =>
        options.signal?.addEventListener('abort', () => reject(new LabError('cancelled', 'Cancelled.'))),
      );
    };
    const { runId } = await change();
    await waiting.promise;
    await runs.cancel(runId);
    expect(['undone', 'cancelled']).toContain((await runs.waitUntilSettled(runId)).state);
    expect(log).not.toContain('plan');
  });

  it('continues if the nodes cannot be asked', async () => {
    engine.fail('exec');
    expect((await runs.waitUntilSettled((await change()).runId)).state).toBe('done');
    expect(log).toContain('plan');
  });
});

it.each([
  [ovnPacemaker, 'pcs'],
  [microovn, 'microovn'],
])('waits for commands of the product, but not for those of users, which have a terminal: %#', (one, program) => {
  const line = one.buildIdleWaitCommand?.('node-1').words.at(-1);
  expect(line).toMatch(new RegExp(`^while ps -C ${program} .*grep '\\^\\?'; do`));
});
