import { expect, test } from 'vitest';
import { cluster } from '../../../test/fakes/shared/replicas.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import { listMembersWithoutContainer, withNodeNames } from './members-without-container.ts';

const found = (...names: readonly string[]): FoundResources =>
  ({
    nodes: names.map((node) => ({ node, labels: {} })),
    networks: [],
    listingErrors: [],
  }) as unknown as FoundResources;
const view = (members: readonly string[], databases: LabView['databases'] = []): LabView =>
  ({ members: members.map((name) => ({ name })), databases }) as unknown as LabView;

test('finds members and servers whose container was removed by hand', () => {
  const two = found('node-1', 'node-2');
  expect(listMembersWithoutContainer(two, view(['node-1', 'node-2', 'node-3']))).toEqual(['node-3']);
  expect(listMembersWithoutContainer(two, view([], [cluster(['up', 'up', 'silent'])]))).toEqual(['node-3']);
  expect(listMembersWithoutContainer(two, view(['node-1', 'node-2']))).toEqual([]);
});

test('ignores a member with a different name if its container exists', () => {
  const labels = { [labelKeys.addresses]: '{"a-mgmt":"172.28.31.12"}' };
  const one = { nodes: [{ node: 'node-2', labels }], networks: [], listingErrors: [] } as unknown as FoundResources;
  const named = (address: string) => ({ members: [{ name: 'web', address }], databases: [] }) as unknown as LabView;
  expect(listMembersWithoutContainer(one, named('172.28.31.12:8443'))).toEqual([]);
  expect(listMembersWithoutContainer(one, named('172.28.31.13:8443'))).toEqual(['web']);
  // Its address was changed, and the node itself reports the new one.
  const moved = named('172.28.31.42:8443');
  const members = moved.members.map((member) => ({ ...member, node: 'node-2' }));
  expect(listMembersWithoutContainer(one, { ...moved, members })).toEqual([]);
});

test('ignores servers that the leader has removed, even if a joining server still lists them', () => {
  const { replicas, ...facts } = cluster(['up', 'up', 'silent']);
  const known = replicas.slice(0, 2).map((replica) => ({
    ...replica,
    servers: replica.servers.filter(({ node }) => replica.leads !== true || node !== 'node-3'),
  }));
  const two = found('node-1', 'node-2');
  expect(known.map(({ leads, servers }) => [leads, servers.length])).toEqual([
    [true, 2],
    [false, 3],
  ]);
  expect(listMembersWithoutContainer(two, view([], [{ ...facts, replicas: known }]))).toEqual([]);
  const leaderless = known.map((replica) => ({ ...replica, leads: false }));
  expect(listMembersWithoutContainer(two, view([], [{ ...facts, replicas: leaderless }]))).toEqual(['node-3']);
});

test('finds a server by its address if its node has no container', () => {
  const { replicas, ...facts } = cluster(['up', 'up', 'silent']);
  const nameless = replicas.slice(0, 2).map((replica) => ({
    ...replica,
    servers: replica.servers.map((server) => (server.node === 'node-3' ? { ...server, node: null } : server)),
  }));
  const seen = withNodeNames(view([], [{ ...facts, replicas: nameless }]), {
    mgmt: '172.28.31',
    underlay: '172.28.32',
  });
  expect(listMembersWithoutContainer(found('node-1', 'node-2'), seen)).toEqual(['node-3']);
  expect(getQuorum(seen.databases[0] ?? { ...facts, replicas })).toMatchObject({ voters: 3, answering: 2 });
});
