import { expect, it } from 'vitest';
import { formatOvsdbRecord } from '../data/records.ts';
import { createOvsdbMembershipReader, parseOvsdbMembership } from './stored-membership.ts';

const toFile = (...records: object[]) =>
  Buffer.from(records.map((one) => formatOvsdbRecord(one).replace('JSON', 'CLUSTER')).join(''));
const servers = (...ids: string[]) => Object.fromEntries(ids.map((id) => [`${id}-uuid`, `tcp:${id}:6643`]));
const header = { server_id: 'aaaa-uuid', cluster_id: 'c1d0-uuid', prev_servers: servers('aaaa') };
const listIds = (file: Buffer) => {
  const stored = parseOvsdbMembership(file, 'node-1');
  return typeof stored === 'string' ? stored : stored.servers.map(({ id }) => id).join();
};

it('reads the ids of the cluster and of its servers, and knows its own', () => {
  expect(parseOvsdbMembership(toFile(header, { index: 2, servers: servers('aaaa', 'bbbb') }), 'node-1')).toEqual({
    clusterId: 'c1d0',
    servers: [
      { id: 'aaaa', address: 'tcp:aaaa:6643', node: 'node-1' },
      { id: 'bbbb', address: 'tcp:bbbb:6643' },
    ],
  });
});

it('forgets a change that a later leader has overwritten', () => {
  const added = { index: 2, servers: servers('aaaa', 'bbbb') };
  expect(listIds(toFile(header, added, { term: 3, vote: 'bbbb-uuid' }, { index: 3 }))).toBe('aaaa,bbbb');
  expect(listIds(toFile(header, added, { index: 2 }))).toBe('aaaa');
});

it('uses the records before a torn one', () => {
  const file = toFile(header, { index: 2, servers: servers('aaaa', 'bbbb') }, { index: 3, servers: servers('bbbb') });
  expect(listIds(file.subarray(0, -5))).toBe('aaaa,bbbb');
  expect(listIds(file.subarray(0, 70))).toBe('unreadable');
});

it('finds no members in a standalone file, or in one that has yet to join', () => {
  expect(listIds(Buffer.from(formatOvsdbRecord({ name: 'OVN_Northbound' })))).toBe('none');
  expect(listIds(toFile({ server_id: 'aaaa-uuid', remote_addresses: ['tcp:bbbb:6643'] }))).toBe('none');
});

it('reads a file whose bytes are a part of a larger buffer', async () => {
  const bytes = new Uint8Array([0, ...toFile(header), 0]).subarray(1, -1);
  const request = { databaseId: 'nb', replica: { node: 'node-1' }, readBytes: () => Promise.resolve(bytes) };
  const stored = await createOvsdbMembershipReader((id) => id)({} as never, request as never);
  expect(stored).toMatchObject({ clusterId: 'c1d0' });
});
