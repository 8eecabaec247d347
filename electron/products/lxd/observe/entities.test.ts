import { expect, test } from 'vitest';
import { readLxdFixtureLines, readRecordedLxdResponse } from '../../../../test/fakes/products/recorded-lxd.ts';
import { groupResultsByTable, mapEntitiesToNodes, buildLxdEntities, readInstanceStatuses } from './entities.ts';
import { parseLifecycleAction } from './lifecycle-events.ts';
import { parseSqlResults } from './sql-results.ts';

const rows = groupResultsByTable(parseSqlResults(readRecordedLxdResponse('sql-global.txt')));
const statuses = readInstanceStatuses(readRecordedLxdResponse('instances.txt'));

test('lists the contents of the cluster with their members, and what is pending', () => {
  const entities = buildLxdEntities(rows, statuses, 'lxc').map(
    ({ kind, name, state, pending, on }) =>
      `${kind} ${name}: ${state ?? '-'}${pending ? ' (pending)' : ''} on ${on.map((one) => `${one.node} ${one.state ?? '-'}`).join(', ')}`,
  );
  expect(entities).toEqual([
    'instance c1: Stopped on node-2 -',
    'instance c2: Stopped on node-3 -',
    'storage pool data: Pending (pending) on node-1 Pending, node-2 Pending',
    'storage pool default: Created on node-1 Created, node-2 Created, node-3 Created',
    'network lxdbr0: Created on node-1 Created, node-2 Created, node-3 Created',
    'network net1: Pending (pending) on node-1 Pending',
    'image tiny: - on node-1 -, node-2 -, node-3 -',
    'custom volume default/web: - on node-1 -, node-2 -',
  ]);
  expect(buildLxdEntities(rows, statuses, 'lxc').find(({ kind }) => kind === 'image')?.facts).toEqual([
    { label: 'Fingerprint', value: '66ed04856b54' },
    { label: 'Size', value: '1.03 MB' },
  ]);
});

test('has the command that shows each object', () => {
  const commands = new Map(buildLxdEntities(rows, statuses, 'incus').map(({ kind, command }) => [kind, command]));
  expect([...commands.values()]).toEqual([
    'incus info c2',
    'incus storage show default',
    'incus network show net1',
    'incus image info 66ed04856b54',
    'incus storage volume show default web --target node-1',
  ]);
});

test('an instance has no state if its member does not report one; only the default project is not named', () => {
  const instance = { name: 'c1', type: 1, project: 'other', node: 'node-1' };
  expect(buildLxdEntities({ ...rows, instances: [instance] }, statuses, 'lxc')[0]).toEqual({
    kind: 'instance',
    name: 'c1 (project other)',
    command: 'lxc info c1 --project other',
    state: null,
    pending: false,
    on: [{ node: 'node-1', state: null }],
    facts: [{ label: 'Type', value: 'virtual-machine' }],
  });
  expect(readInstanceStatuses(null)).toEqual({});
});

test('Incus has the same tables', () => {
  const incus = groupResultsByTable(parseSqlResults(readRecordedLxdResponse('incus-sql-global.txt')));
  expect(buildLxdEntities(incus, {}, 'incus').map(({ kind, name, on }) => `${kind} ${name} ${on.length}`)).toEqual([
    'storage pool default 3',
    'network incusbr0 3',
  ]);
  expect(incus.nodes.map((row) => row['schema'])).toEqual([73, 73, 73]);
});

test('reads the action of lifecycle events and ignores other messages', () => {
  const lines = readLxdFixtureLines('monitor-lifecycle.txt').filter((line) => line !== '');
  expect(lines.map(parseLifecycleAction)).toEqual([
    'config-updated',
    'cluster-member-removed',
    'cluster-token-created',
  ]);
  expect([
    parseLifecycleAction(''),
    parseLifecycleAction('{"type":"logging","metadata":{"action":"x"}}'),
    parseLifecycleAction('null'),
  ]).toEqual([null, null, null]);
});

test('shows the names of nodes where members have other names', () => {
  const [pool] = buildLxdEntities(rows, statuses, 'lxc').filter(({ kind }) => kind === 'storage pool');
  if (pool === undefined) throw new Error('a pool is recorded');
  const members = [{ name: 'node-1', address: '172.28.31.11:8443' }];
  const [renamed] = mapEntitiesToNodes([pool], members, () => 'node-7');
  expect(renamed?.on.map(({ node }) => node)).toEqual(pool.on.map(({ node }) => (node === 'node-1' ? 'node-7' : node)));
  expect(renamed?.on.map(({ node }) => node)).toContain('node-7');
});
