import { expect, test, vi } from 'vitest';
import { dockerLines } from '../../engines/docker/lines.ts';
import { drillLimit, type DrillAsked, type Fault } from '../../../shared/model/drill.ts';
import { LabError } from '../../../shared/errors.ts';
import { activeBackup, cluster, database, replica } from '../../../test/fakes/shared/replicas.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { FoundNode } from '../../engines/found.ts';
import { recipes } from '../../products/index.ts';
import type { ClientSpec, Recipe } from '../../recipes/recipe.ts';
import { finish } from '../../../test/fakes/drills/drill.ts';
import { planDrill, type DrillPlanDeps } from './plan-drill.ts';

const names = ['node-1', 'node-2', 'node-3'];
const deps = { engine: { traits: { lines: dockerLines('docker') } }, recipes } as unknown as DrillPlanDeps;
const request = {
  name: 'a',
  recipe: 'ovn-raft',
  nodes: 3,
  memoryMiB: 256,
  settings: { transport: 'tcp' },
} as LabRequest;
const viewOf = (databases: LabView['databases'], facts: Readonly<Record<string, object>> = {}) =>
  ({
    name: 'a',
    state: 'complete',
    databases,
    entities: null,
    logical: { ports: [] },
    nodes: names.map((name) => ({ name, state: 'running', cut: false, ...facts[name] })),
  }) as unknown as LabView;
const nodes = names.map(
  (node) =>
    ({
      id: `id-${node}`,
      name: `a-${node}`,
      node,
      attached: ['a-mgmt', 'a-underlay'].map((network) => ({ network, address: '' })),
    }) as unknown as FoundNode,
);
const whole = viewOf([cluster(['up', 'up', 'up'])]);

function plan(asked: Partial<DrillAsked> = {}, view: LabView | null = whole, canary?: ClientSpec | null, given = deps) {
  const known = recipes.get('ovn-raft');
  if (known === undefined) throw new Error('no recipe');
  const { canary: own, ...rest } = known;
  const used = canary === undefined ? own : (canary ?? undefined);
  const recipe: Recipe = { ...rest, ...(used === undefined ? {} : { canary: used }) };
  const found = { nodes, networks: [], missing: [] };
  const place = { recipe, request, subnets: { mgmt: '172.28.0', underlay: '172.28.1' }, image: '', found, view };
  return planDrill(given, place, {
    fault: 'kill',
    target: 'leader',
    restore: false,
    limit: drillLimit.usual,
    ...asked,
  });
}
const linesOf = (planned: ReturnType<typeof plan>) =>
  planned.steps.flatMap((step) => (step.kind === 'work' ? step.lines.map(({ on, line }) => `${on}$ ${line}`) : []));

test('kills the leader by default, and writes from another node that does not lead', () => {
  const planned = plan();
  expect(planned.title).toBe('Drill: kill node-1');
  expect(planned.steps.map(({ id }) => id)).toEqual(['baseline', 'strike', 'measure', 'read-back', 'remove']);
  expect(linesOf(planned)).toEqual(['engine$ docker kill a-node-1']);
  expect(planned.view()).toMatchObject({
    recipe: 'ovn-raft',
    target: { asked: 'leader', node: 'node-1', led: true },
    canary: { from: 'node-2', ticks: [] },
    outcome: null,
  });
  expect(plan({ target: 'follower' }).view()).toMatchObject({
    target: { node: 'node-2', led: false },
    canary: { from: 'node-3' },
  });
  expect(plan({ target: 'node-3' }).view()).toMatchObject({ target: { node: 'node-3' }, canary: { from: 'node-2' } });
});

test('shows the command that a user would type for each fault', () => {
  expect(linesOf(plan({ fault: 'pause' }))).toEqual(['engine$ docker pause a-node-1']);
  expect(linesOf(plan({ fault: 'cut' }))).toEqual([
    'engine$ docker network disconnect a-mgmt a-node-1',
    'engine$ docker network disconnect a-underlay a-node-1',
  ]);
  expect(linesOf(plan({ fault: 'process' }))).toEqual(['node-1$ pkill -KILL -F /var/run/ovn/ovnnb_db.pid']);
});

test('has a step that brings the node back, unless a supervisor restarts the server', () => {
  const ids = (asked: Partial<DrillAsked>) => plan(asked).steps.map(({ id }) => id);
  expect(ids({ restore: true })).toEqual(['baseline', 'strike', 'measure', 'read-back', 'restore', 'remove']);
  expect(ids({ restore: true, fault: 'process' })).not.toContain('restore');
});

test('promotes another server by hand after the fault if the product does not', () => {
  const own = recipes.get('ovn-raft')?.canary;
  if (own === undefined) throw new Error('no canary');
  const copies = database(
    [1, 2, 3].map((n) => replica(n, { votes: false, leads: n === 1, role: n === 1 ? 'active' : 'backup' })),
    { protocol: 'ovsdb-sync' },
  );
  const canary: ClientSpec = {
    ...own,
    promote: ({ target }) => [{ node: 'node-2', words: ['promote', 'instead-of', target] }],
  };
  const planned = plan({}, viewOf([copies]), canary);
  expect(planned.steps.map(({ id }) => id)).toEqual([
    'baseline',
    'guard',
    'strike',
    'promote',
    'measure',
    'read-back',
    'remove',
  ]);
  expect(linesOf(planned)).toEqual(['engine$ docker kill a-node-1', 'node-2$ promote instead-of node-1']);
});

test('refuses impossible drills before it starts', () => {
  expect(() => plan({ target: 'node-9' })).toThrow('a has no node "node-9".');
  const dead = viewOf([cluster(['up', 'up', 'up'])], { 'node-3': { state: 'stopped' } });
  expect(() => plan({ target: 'node-3' }, dead)).toThrow('node-3 is already broken');
  expect(() => plan({}, viewOf([cluster(['up', 'up', 'up'], false)]))).toThrow(
    'OVN Northbound has no leader at the moment.',
  );
  const alone = viewOf([cluster(['up', 'up', 'up'])], { 'node-2': { cut: true }, 'node-3': { state: 'paused' } });
  expect(() => plan({ target: 'follower' }, alone)).toThrow('OVN Northbound has no follower at the moment.');
  expect(() => plan({}, alone)).toThrow('No node other than node-1 is running');
  expect(plan({ fault: 'process' }, alone).view().canary.from).toBe('node-1');
  expect(() => plan({}, null)).toThrow('The leader of a is unknown.');
  expect(() => plan({}, whole, null)).toThrow('Drills are not available for OVN on Raft.');
});

test('accepts the words of each product for leader and follower', () => {
  for (const target of ['leader', 'active', 'promoted'])
    expect(plan({ target }).view().target).toEqual({ asked: target, node: 'node-1', led: true });
  for (const target of ['follower', 'backup', 'unpromoted'])
    expect(plan({ target }).view().target).toEqual({ asked: target, node: 'node-2', led: false });
  expect(() => plan({ target: 'constructor' })).toThrow('a has no node "constructor".');
});

test('refuses a lab that is only partly deployed, and a node without a database server', () => {
  const half = { ...whole, state: 'incomplete' } as LabView;
  expect(() => plan({}, half)).toThrow('a is only partly deployed.');
  const withBalancer = { ...whole, nodes: [...whole.nodes, { ...whole.nodes[0], name: 'lb' }] } as LabView;
  expect(() => plan({ fault: 'process', target: 'lb' }, withBalancer)).toThrow(
    'lb has no OVN Northbound server to kill.',
  );
});

/**
 * Runs a drill up to its fault, in a lab whose servers are promoted by hand. `typed` lists the later commands.
 * @param failing a command that fails
 */
async function afterFault(fault: Fault, more: Partial<ClientSpec> = {}, failing = '') {
  const own = recipes.get('ovn-raft')?.canary ?? expect.fail('no canary');
  const copies = database(
    [1, 2, 3].map((n) => replica(n, { votes: false, leads: n === 1, role: n === 1 ? 'active' : 'backup' })),
    { protocol: 'ovsdb-sync' },
  );
  const labView = viewOf([copies]);
  const canary: ClientSpec = {
    ...own,
    promote: () => ['promote_nb', 'promote_sb'].map((word) => ({ node: 'node-2', words: [word] })),
    rejoin: ({ target }, done) =>
      done.map(({ words }) => ({ node: target, words: [String(words[0]).replace('promote', 'demote')] })),
    ...more,
  };
  const typed: string[] = [];
  const engine = {
    traits: { lines: dockerLines('docker') },
    attach: () => Promise.reject(new LabError('engine/unreachable', 'none')),
    nodes: {
      kill: (id: string) => Promise.resolve(void typed.push(`kill ${id}`)),
      start: (id: string) => Promise.resolve(void typed.push(`start ${id}`)),
    },
    exec: (id: string, words: readonly string[]) => {
      typed.push(`${id}: ${words.join(' ')}`);
      return Promise.resolve({ exitCode: words.join() === failing ? 1 : 0, stdout: '', stderr: '', timedOut: false });
    },
  };
  const labs = {
    find: () => Promise.resolve({ nodes: nodes.map((node) => ({ ...node, state: 'stopped', attached: [] })) }),
    waitFor: (_lab: string, unmet: (seen: LabView) => string | null) => {
      unmet(labView);
      return new Promise(() => {});
    },
  };
  const saveDrill = vi.fn(() => Promise.resolve());
  const started = { engine, labs, recipes: new Map(), saveDrill } as unknown as DrillPlanDeps;
  const planned = plan({ fault, restore: true }, labView, canary, started);
  const step = (id: string) => {
    const found = planned.steps.find((one) => one.id === id);
    return found?.kind === 'work' ? found : expect.fail(`no step ${id}`);
  };
  const abort = new AbortController();
  const task = { signal: abort.signal, note: () => {}, changed: () => {} };
  // Cancels the first step once it has read the state of the lab, because the other steps need no canary.
  abort.abort();
  await expect(step('baseline').run(task, () => undefined)).rejects.toMatchObject({ code: 'cancelled' });
  await step('strike').run(task, () => undefined);
  typed.length = 0;
  const undo = async () => {
    await step('strike').undo?.();
    await step('baseline').undo?.();
    return typed;
  };
  const { view } = planned;
  const readBack = () => step('read-back').run({ ...task, signal: new AbortController().signal }, () => undefined);
  return {
    promote: () => step('promote').run(task, () => undefined),
    readBack,
    undo,
    lines: ['wake', 'restore'].flatMap((id) => step(id).lines),
    view,
    saveDrill,
  };
}

test('makes the returning node a backup only in the databases that were promoted, because it can be the only active one of the others', async () => {
  expect(await (await afterFault('kill')).undo()).toEqual(['start id-node-1']);

  const half = await afterFault('kill', {}, 'promote_sb');
  await expect(half.promote()).rejects.toMatchObject({ code: 'command/failed' });
  // Shows the same commands that it runs.
  expect(half.view().remedy.map(({ on, line }) => `${on}$ ${line}`)).toEqual([
    'engine$ docker start a-node-1',
    'node-1$ demote_nb',
  ]);
  expect(await half.undo()).toEqual([
    ...['id-node-2: promote_nb', 'id-node-2: promote_sb'],
    ...['start id-node-1', 'id-node-1: demote_nb'],
  ]);

  const promoted = await afterFault('kill');
  await promoted.promote();
  expect((await promoted.undo()).slice(2)).toEqual(['start id-node-1', 'id-node-1: demote_nb', 'id-node-1: demote_sb']);
});

test('starts a killed server if no supervisor does, and then makes it a backup', async () => {
  const startServer = (node: string) => ({ node, words: ['start_ovsdb'] });
  const early = await afterFault('process', { startServer });
  expect(early.lines).toEqual([
    { on: 'node-1', line: 'start_ovsdb' },
    { on: 'node-1', line: 'demote_nb' },
    { on: 'node-1', line: 'demote_sb' },
  ]);
  expect(await early.undo()).toEqual(['id-node-1: start_ovsdb']);
  const promoted = await afterFault('process', { startServer });
  await promoted.promote();
  expect((await promoted.undo()).slice(2)).toEqual([
    'id-node-1: start_ovsdb',
    'id-node-1: demote_nb',
    'id-node-1: demote_sb',
  ]);
});

test('saves the result before it brings the node back, because that can fail', async () => {
  vi.useFakeTimers();
  try {
    const { readBack, saveDrill } = await afterFault('kill');
    await finish(readBack());
    expect(saveDrill).toHaveBeenCalledExactlyOnceWith(expect.objectContaining({ lab: 'a', fault: 'kill' }));
  } finally {
    vi.useRealTimers();
  }
});

test('refuses a lab that is split', () => {
  const split = viewOf([activeBackup(['active', 'active', 'backup'], 1, { id: 'nb' })]);
  expect(() => plan({ restore: true }, split)).toThrow('is split: node-1 and node-2 take writes');
});
