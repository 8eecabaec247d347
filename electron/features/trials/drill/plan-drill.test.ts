import { expect, test } from 'vitest';
import { drillTimeoutSeconds, type DrillParameters } from '../../../../shared/model/drill.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import { activeBackup, cluster } from '../../../../test/fakes/shared/replicas.ts';
import { StoresInMemory } from '../../../../test/fakes/trials/backend.ts';
import { createDockerCommandLines } from '../../../engines/docker/command-lines.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { recipes } from '../../../products/index.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import { buildDrillPlan } from './plan-drill.ts';

const names = ['node-1', 'node-2', 'node-3'];
const deps = {
  engine: { traits: { commandLines: createDockerCommandLines('docker') } },
  recipes,
} as unknown as RunsDeps;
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
      attachedNetworks: ['a-mgmt', 'a-underlay'].map((network) => ({ network, address: '' })),
    }) as unknown as FoundNode,
);
const whole = viewOf([cluster(['up', 'up', 'up'])]);

function plan(asked: Partial<DrillParameters> = {}, view = whole) {
  const recipe = recipes.get('ovn-raft') ?? expect.fail('no recipe');
  const canary = recipe.canary ?? expect.fail('no canary');
  const found = { nodes, networks: [], listingErrors: [] };
  const lab = {
    recipe,
    canary,
    request,
    subnets: { mgmt: '172.28.0', underlay: '172.28.1' },
    image: '',
    resources: found,
    view,
  };
  const usual = { fault: 'kill', target: 'leader', restore: false, limit: drillTimeoutSeconds.usual } as const;
  const { title, getDrillView } = buildDrillPlan(deps, lab, { ...usual, ...asked }, new StoresInMemory());
  return { title, view: getDrillView ?? expect.fail('no drill') };
}

test('kills the leader by default, and writes from another node that does not lead', () => {
  const planned = plan();
  expect(planned.title).toBe('Drill: kill node-1');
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

test.for([
  ['kill', ['docker start a-node-1']],
  ['pause', ['docker unpause a-node-1']],
  ['cut', [expect.stringMatching(/network connect .*a-mgmt/), expect.stringMatching(/network connect .*a-underlay/)]],
  ['process', []],
] as const)('names the commands that end the fault %s, unless a supervisor does', ([fault, lines]) => {
  expect(
    plan({ fault })
      .view()
      .remedy.map(({ line }) => line),
  ).toEqual(lines);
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
  expect(() => plan({}, alone)).toThrow(
    'No node other than node-1 is connected and runs with a copy of OVN Northbound',
  );
  expect(plan({ fault: 'process' }, alone).view().canary.from).toBe('node-1');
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

test('refuses a lab that is split', () => {
  const split = viewOf([activeBackup(['active', 'active', 'backup'], 1, { id: 'nb' })]);
  expect(() => plan({ restore: true }, split)).toThrow('is split: node-1 and node-2 accept writes');
});
