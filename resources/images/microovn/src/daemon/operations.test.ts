import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import {
  listAnnouncedAddresses,
  listCentralAddresses,
  buildInitialContents,
  insertMember,
  chooseDefaultServices,
} from './operations.ts';
import { configKey, type ClusterMemberRow, type ClusterContents } from './cluster-contents.ts';

function member(name: string, position: number, part: Partial<ClusterMemberRow>): ClusterMemberRow {
  return {
    uuid: name,
    name,
    address: `10.0.0.${position}:6686`,
    certificate: '',
    role: 'voter',
    assignedRole: 'voter',
    isLeaving: false,
    services: [],
    plannedServices: [],
    joinOrder: position,
    joinedAtMs: 0,
    startedAtMs: 0,
    lastHeartbeat: 0,
    schemaInternal: 1,
    schemaExternal: 1,
    extensions: [],
    encapIp: '',
    ...part,
  };
}

function snapshot(
  members: readonly ClusterMemberRow[],
  config: readonly (readonly [string, string])[] = [],
): ClusterContents {
  return { members, tokens: [], config: new Map(config), generation: 1 };
}

const central = { services: ['central'] } as const;

test('the first three members get central, including those that are still joining', () => {
  expect(chooseDefaultServices(snapshot([member('a', 1, central), member('b', 2, central)]))).toContain('central');
  const promised = member('c', 3, { plannedServices: ['central', 'switch'] });
  expect(chooseDefaultServices(snapshot([member('a', 1, central), member('b', 2, central), promised]))).toEqual([
    'chassis',
    'switch',
  ]);
  expect(chooseDefaultServices(snapshot([], [[configKey.centralIps, '10.9.9.9']]))).toEqual(['chassis', 'switch']);
});

test('central addresses are those of the running members, oldest first, unless a list is set', () => {
  const members = [member('a', 1, central), member('b', 2, { plannedServices: ['central'] }), member('c', 3, central)];
  expect(listCentralAddresses(snapshot(members))).toEqual(['10.0.0.1', '10.0.0.3']);
  expect(listCentralAddresses(snapshot(members, [[configKey.centralIps, '10.9.9.9,fd00::1']]))).toEqual([
    '10.9.9.9',
    'fd00::1',
  ]);
});

test('clients also get the address of a member that is still joining with central', () => {
  const members = [
    member('a', 1, central),
    member('b', 2, { plannedServices: ['central'] }),
    member('c', 3, { plannedServices: ['switch'] }),
  ];
  expect(listAnnouncedAddresses(snapshot(members))).toEqual(['10.0.0.1', '10.0.0.2']);
});

test('does not reuse positions of removed members', () => {
  const fresh = { name: 'd', address: '10.0.0.4:6686', certificate: '', encapIp: '10.0.0.4', planned: [] };
  expect(insertMember(fresh, snapshot([member('c', 7, {})]))['row']).toMatchObject({ position: 8, role: 'PENDING' });
});

test('the schema has every column that the first transaction writes', () => {
  const path = new URL('../../microovn.ovsschema', import.meta.url);
  const schema = JSON.parse(readFileSync(path, 'utf8')) as {
    tables: Record<string, { columns: Record<string, unknown>; indexes?: readonly (readonly string[])[] }>;
  };
  const first = { name: 'a', address: 'x:1', certificate: 'c', encapIp: 'x', planned: ['central'] } as const;
  for (const { table, row } of buildInitialContents(first, { certificate: 'c', key: 'k' }, true)) {
    const known = Object.keys(schema.tables[String(table)]?.columns ?? {});
    expect(known).toEqual(expect.arrayContaining(Object.keys(row as Record<string, unknown>)));
  }
  expect(schema.tables['Member']?.indexes).toEqual([['name'], ['address'], ['position']]);
  expect(schema.tables['Token']?.indexes).toEqual([['name'], ['secret_hash']]);
});
