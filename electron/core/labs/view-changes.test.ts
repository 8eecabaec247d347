import { expect, test } from 'vitest';
import { activeBackup, cluster } from '../../../test/fakes/shared/replicas.ts';
import { withUnobserved } from '../../../test/fakes/shared/unobserved.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Observed } from '../../../shared/model/observed.ts';
import type { MemberView } from '../../../shared/model/member-view.ts';
import { partitionFaults, buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { ViewChanges } from './view-changes.ts';

const observed = { source: 'test', observedAt: 1, answers: true };

function view(facts: Partial<LabView>): LabView {
  return {
    name: 'a',
    request: { name: 'a', recipe: 'r', nodes: 3, memoryMiB: 256, settings: {} },
    recipeTitle: 'R',
    createdAt: 0,
    state: 'complete',
    runId: null,
    observed: true,
    nodes: [],
    networks: [],
    tunnels: [],
    members: [],
    databases: [],
    logical: { switches: [], routers: [], ports: [], chassis: [], nb: observed, sb: observed },
    entities: null,
    warnings: [],
    at: 0,
    ...facts,
  };
}

const changesIn = (changes: ViewChanges, facts: Partial<LabView>) =>
  changes.deriveEvents(view(facts)).map(({ action, actor_id, attributes }) => ({ action, actor_id, ...attributes }));

test('reports the leader in the first view, then a lost leader, a new one, its term and all roles', () => {
  const changes = new ViewChanges();
  const before = cluster(['up', 'up', 'up']);
  expect(changesIn(changes, { databases: [before] })).toEqual([
    { action: 'leader', actor_id: 'nb', database: 'nb', term: '3', node: 'node-1', was: '' },
  ]);
  expect(changesIn(changes, { databases: [before] })).toEqual([]);
  expect(changesIn(changes, { databases: [cluster(['silent', 'up', 'up'], false)] })).toEqual([
    { action: 'no-leader', actor_id: 'nb', database: 'nb', term: '3', was: 'node-1' },
  ]);
  const after = cluster(['silent', 'up', 'up']);
  const elected = {
    ...after,
    replicas: after.replicas.map((replica) => (replica.answers ? { ...replica, term: 4 } : replica)),
  };
  expect(changesIn(changes, { databases: [elected] })).toEqual([
    { action: 'leader', actor_id: 'nb', database: 'nb', term: '4', node: 'node-2', was: '' },
    { action: 'term', actor_id: 'nb', database: 'nb', term: '4', was: '3' },
    { action: 'role', actor_id: 'nb', database: 'nb', term: '4', node: 'node-2', was: 'follower', is: 'leader' },
  ]);
});

test('compares a source that responds again with its last known values', () => {
  const changes = new ViewChanges();
  changesIn(changes, { databases: [cluster(['up', 'up', 'up'])] });
  changesIn(changes, { databases: [cluster(['silent', 'up', 'up'])] });
  const back = cluster(['up', 'up', 'up']);
  const replicas = back.replicas.map((replica) => ({
    ...replica,
    leads: replica.node === 'node-2',
    leader: 'node-2',
    role: replica.node === 'node-2' ? 'leader' : 'follower',
  }));
  expect(changesIn(changes, { databases: [{ ...back, replicas }] })).toEqual([
    { action: 'role', actor_id: 'nb', database: 'nb', term: '3', node: 'node-1', was: 'leader', is: 'follower' },
  ]);
});

test('reports added and removed servers', () => {
  const changes = new ViewChanges();
  changesIn(changes, { databases: [cluster(['up', 'up'])] });
  expect(changesIn(changes, { databases: [cluster(['up', 'up', 'up'])] })).toMatchObject([
    { action: 'replica-added', node: 'node-3' },
  ]);
  expect(changesIn(changes, { databases: [cluster(['up', 'up'])] })).toMatchObject([
    { action: 'replica-removed', node: 'node-3' },
  ]);
});

test('reports members, their roles and statuses', () => {
  const member = (name: string, role: string, status: string | null = null): MemberView => ({
    ...observed,
    name,
    address: '',
    role,
    status,
  });
  const changes = new ViewChanges();
  expect(changesIn(changes, { members: [member('node-1', 'voter', 'ONLINE')] })).toEqual([]);
  expect(
    changesIn(changes, { members: [member('node-1', 'voter', 'UNREACHABLE'), member('node-2', 'PENDING')] }),
  ).toEqual([
    { action: 'added', actor_id: 'node-2', is: 'PENDING' },
    { action: 'status', actor_id: 'node-1', was: 'ONLINE', is: 'UNREACHABLE' },
  ]);
  expect(changesIn(changes, { members: [member('node-2', 'voter')] })).toEqual([
    { action: 'role', actor_id: 'node-2', was: 'PENDING', is: 'voter' },
    { action: 'removed', actor_id: 'node-1' },
  ]);
  const silent = { ...member('node-2', 'voter'), answers: false };
  expect(changesIn(changes, { members: [silent] })).toEqual([]);
});

test('reports added, changed, moved and removed entities, but no change while a product does not respond', () => {
  const changes = new ViewChanges();
  const kept = (state: string | null, nodes: readonly string[], answers = true) => ({
    entities: {
      ...observed,
      answers,
      entities: [
        {
          kind: 'storage pool',
          name: 'data',
          state,
          pending: false,
          on: nodes.map((node) => ({ node, state })),
          facts: [],
        },
      ],
    },
  });
  const none = (answers: boolean) => ({ entities: { ...observed, answers, entities: [] } });
  const actor_id = 'storage pool data';
  expect(changesIn(changes, none(true))).toEqual([]);
  expect(changesIn(changes, kept('Pending', ['node-1']))).toEqual([
    { action: 'added', actor_id, is: 'Pending', on: 'node-1' },
  ]);
  expect(changesIn(changes, kept('Created', ['node-1', 'node-2']))).toEqual([
    { action: 'state', actor_id, was: 'Pending', is: 'Created' },
    { action: 'on', actor_id, was: 'node-1', is: 'node-1, node-2' },
  ]);
  expect(changesIn(changes, none(false))).toEqual([]);
  for (const state of [null, 'Created']) expect(changesIn(changes, kept(state, ['node-1', 'node-2']))).toEqual([]);
  expect(changesIn(changes, none(true))).toEqual([{ action: 'removed', actor_id }]);
});

test('reports a promotion, a split and its end once each, in databases without votes', () => {
  const changes = new ViewChanges();
  const actions = (databases: LabView['databases']) =>
    changesIn(changes, { databases }).map((change) => ({ ...change, actor_id: undefined }));
  expect(actions([activeBackup(['active', 'backup'])])).toMatchObject([{ action: 'active', node: 'node-1', was: '' }]);
  expect(actions([activeBackup(['active', 'active'])])).toMatchObject([
    { action: 'split', nodes: 'node-1, node-2', was: 'node-1' },
    { action: 'role', node: 'node-2', was: 'backup', is: 'active' },
  ]);
  expect(actions([activeBackup(['active', 'active'])])).toEqual([]);
  expect(actions([activeBackup(['backup', 'active'], 2)])).toMatchObject([
    { action: 'active', node: 'node-2', was: 'node-1, node-2' },
    { action: 'role', node: 'node-1', was: 'active', is: 'backup' },
  ]);
  expect(actions([activeBackup(['backup', 'backup'], 2)])).toMatchObject([
    { action: 'none-active', was: 'node-2' },
    { action: 'role', node: 'node-2', was: 'active', is: 'backup' },
  ]);
});

test('reports in the first view where an address is, and then where it moves', () => {
  const changes = new ViewChanges();
  const on = (...nodes: readonly { readonly node: string; readonly absent?: true }[]) => ({
    entities: {
      ...observed,
      entities: [
        {
          kind: 'address',
          name: 'VirtualIP',
          state: 'Started',
          pending: false,
          facts: [],
          on: nodes.map((one) => ({ state: 'Started', ...one })),
        },
      ],
    },
  });
  const moved = { action: 'on', actor_id: 'address VirtualIP' };
  expect(changesIn(changes, on({ node: 'node-1' }))).toEqual([{ ...moved, was: '', is: 'node-1' }]);
  expect(changesIn(changes, on({ node: 'node-2', absent: true }))).toEqual([{ ...moved, was: 'node-1', is: '' }]);
  expect(changesIn(changes, on({ node: 'node-2' }))).toEqual([{ ...moved, was: '', is: 'node-2' }]);
});

test("gives a gateway the title of its router's alias", () => {
  const base = view({}).logical;
  const logical = {
    ...base,
    routers: [{ name: 'net2-lr', alias: 'default router', ports: 2 }],
    ports: [{ name: 'net2-ext', parent: 'net2-lr' } as (typeof base.ports)[number]],
    gateways: [{ port: 'net2-ext', node: 'node-1', standby: [] }],
  };
  const event = new ViewChanges().deriveEvents(view({ logical })).find(({ action }) => action === 'on');
  expect(event?.attributes).toEqual({ was: '', is: 'node-1', title: 'gateway of default router' });
});

test('reports where a gateway is, that it has no node, and that it has moved', () => {
  const changes = new ViewChanges();
  const on = (node: string | null) =>
    changesIn(changes, { logical: { ...view({}).logical, gateways: [{ port: 'edge-public', node, standby: [] }] } });
  const moved = (was: string, is: string) => [{ action: 'on', actor_id: 'gateway edge-public', was, is }];
  expect([on('node-2'), on('node-2'), on(null), on('node-3')]).toEqual([
    moved('', 'node-2'),
    [],
    moved('node-2', ''),
    moved('', 'node-3'),
  ]);
  expect(changesIn(changes, {})).toEqual([{ action: 'removed', actor_id: 'gateway edge-public' }]);
});

test('reports the bad links of the first view, each change of them, and their end', () => {
  const changes = new ViewChanges();
  const slow = { from: 'node-1', to: 'node-2', delayMs: 50, loss: 0 };
  const network = { name: 'a-mgmt', id: 'm', role: 'mgmt', title: 'Management', subnet: '' };
  const events = [[slow], [slow], [slow, { ...slow, to: 'node-3', loss: 100 }], [], []].flatMap((links) =>
    changes.deriveEvents(view({ networks: [{ ...network, links }] })),
  );
  expect(events.map(({ type, action, actor_name, attributes }) => [type, action, actor_name, attributes])).toEqual([
    ['link', 'change', 'node-1 → node-2: 50 ms', { is: 'node-1 → node-2: 50 ms' }],
    ['link', 'change', '2 bad links', { is: 'node-1 → node-2: 50 ms; node-1 → node-3: cut' }],
    ['link', 'heal', 'all links', { is: '' }],
  ]);
});

test('reports the quorum of a database without a leader', () => {
  const changes = new ViewChanges();
  const actions = (...states: Parameters<typeof cluster>[0]) => {
    const group = cluster(states, false);
    const replicas = group.replicas.map((one) => (one.answers ? { ...one, kind: 'voter' as const } : one));
    const databases = [{ ...group, replicas, traits: { ...group.traits, leaderless: true as const } }];
    return changesIn(changes, { databases }).map(({ action }) => action);
  };
  expect([actions('up', 'up', 'up'), actions('up', 'up', 'silent'), actions('up', 'silent', 'silent')]).toEqual([
    ['quorum'],
    [],
    ['no-quorum'],
  ]);
});

test('counts the sides of a partition', () => {
  const events = new ViewChanges().deriveEvents(
    buildViewWithLinkFaults([cluster(['up', 'up', 'up'])], partitionFaults([1], [2, 3])),
  );
  expect(events.find(({ type }) => type === 'link')?.attributes['sides']).toBe('2');
});

test('reports a server that stops, hangs or returns while its node runs', () => {
  const changes = new ViewChanges();
  const whole = cluster(['up', 'up', 'up']);
  const third = (facts: Partial<Replica>) => {
    const replicas = whole.replicas.map((one) => (one.node === 'node-3' ? { ...one, ...facts } : one));
    return changesIn(changes, { databases: [{ ...whole, replicas }] });
  };
  const event = (was: string, is: string) => [{ action: 'server', node: 'node-3', was, is }];
  third({});
  expect(third({ answers: false, kind: 'stopped' })).toMatchObject(event('responding', 'stopped'));
  expect(third({})).toMatchObject(event('stopped', 'responding'));
  expect(third({ answers: false, kind: 'gone' })).toEqual([]);
  expect(third({ answers: false, kind: 'unknown', asking: true })).toEqual([]);
  expect(third({ answers: false, kind: 'unknown' })).toMatchObject(event('responding', 'silent'));
});

test('the only server stops leading when its node dies, but not when it is merely silent', () => {
  const changes = new ViewChanges();
  const up = cluster(['up']);
  const silent = cluster(['silent']);
  const gone = { ...silent, replicas: silent.replicas.map((one): Replica => ({ ...one, kind: 'gone' })) };
  const listActions = (database: typeof up) =>
    changesIn(changes, { databases: [database] }).map(({ action }) => action);
  expect(listActions(up)).toEqual(['leader']);
  expect(listActions(silent)).not.toContain('no-leader');
  expect(listActions(gone)).toContain('no-leader');
  expect(listActions(up)).toContain('leader');
});

test.each([[['node-1']], [['node-2', 'node-3']]])('reports nothing if %j are only unobserved', (nodes) => {
  const changes = new ViewChanges();
  const healthy = cluster(['up', 'up', 'up']);
  const { nodes: labNodes } = buildViewWithLinkFaults([healthy], []);
  const see = (database: typeof healthy, answers: Observed) =>
    changesIn(changes, { databases: [database], nodes: labNodes.map((node) => ({ ...node, answers })) });
  see(healthy, observed);
  expect(see(withUnobserved(healthy, ...nodes), { ...observed, answers: false, asking: true })).toEqual([]);
  expect(see(healthy, observed)).toEqual([]);
});
