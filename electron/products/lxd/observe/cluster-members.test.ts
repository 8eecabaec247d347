import { expect, test } from 'vitest';
import { readRecordedLxdResponse } from '../../../../test/fakes/products/recorded-lxd.ts';
import { buildLxdMemberView, readClusterMembers } from './cluster-members.ts';
import { getDqliteRoleName } from './raft-node.ts';

const observed = { source: 'test', observedAt: 1, answers: true };
const own = { waitingNodes: [], findNodeByAddress: () => null };
const members = readClusterMembers(readRecordedLxdResponse('members-7nodes.txt'));
const raft = [0, 0, 0, 1, 0, 0, 1].map((role, i) => ({
  id: String(i + 1),
  address: `10.55.60.17${i + 1}:8443`,
  role: getDqliteRoleName(role),
}));

test('shows members in the words of LXD, also running ones that it calls Offline', () => {
  const views = members.map((member) =>
    buildLxdMemberView(member, { observed, raftServers: raft, memberRows: [], ...own }),
  );
  expect(views.map(({ name, role, status }) => `${name} ${role} ${status ?? ''}`)).toEqual([
    'node1 leader Offline',
    'node2 voter Online',
    'node3 voter Online',
    'node4 stand-by Online',
    'node5 voter Online',
    'node6 voter Offline',
    'node7 stand-by Online',
  ]);
  expect(views[0]).toEqual({
    ...observed,
    name: 'node1',
    failureDomain: 'default',
    address: '10.55.60.171:8443',
    role: 'leader',
    status: 'Offline',
    message: 'No heartbeat for 11.198987574s (2026-11-20 12:03:04.420952729 +0000 UTC)',
    facts: [
      { label: 'Roles', value: 'database-leader, database' },
      { label: 'Raft ID', value: '1' },
      { label: 'Failure domain', value: 'default' },
      { label: 'Groups', value: 'default' },
      { label: 'Architecture', value: 'x86_64' },
    ],
  });
});

test('a member without a database role has the one that the servers report, or is a spare', () => {
  const [first] = members;
  if (first === undefined) throw new Error('members are recorded');
  const role = (roles: readonly string[], word = 'spare') =>
    buildLxdMemberView(
      { ...first, roles },
      { observed, raftServers: [{ id: '9', address: first.address, role: word }], memberRows: [], ...own },
    ).role;
  expect([role([]), role(['event-hub']), role([], 'voter'), role(['database-voter'])]).toEqual([
    'spare',
    'spare',
    'voter',
    'voter',
  ]);
  expect(buildLxdMemberView({ ...first, roles: [] }, { observed, raftServers: [], memberRows: [], ...own }).role).toBe(
    'spare',
  );
});

test('shows the versions that a rolling upgrade compares', () => {
  const [first] = members;
  if (first === undefined) throw new Error('members are recorded');
  const rows = [{ name: 'node1', schema: 60, api_extensions: 318 }];
  expect(buildLxdMemberView(first, { observed, raftServers: raft, memberRows: rows, ...own }).facts?.slice(-2)).toEqual(
    [
      { label: 'Schema', value: '60' },
      { label: 'API extensions', value: '318' },
    ],
  );
});

test('a daemon that is not clustered refuses with its own message', () => {
  expect(() => readRecordedLxdResponse('members-standalone.txt')).toThrow('Server is not clustered');
  expect(() => readClusterMembers(null)).toThrow(/unknown format/);
});

test('shows the node of a member with another name, and that an upgraded one waits', () => {
  const [first] = members;
  if (first === undefined) throw new Error('members are recorded');
  const view = (node: string | null, waiting: readonly string[] = []) =>
    buildLxdMemberView(first, {
      observed,
      raftServers: raft,
      memberRows: [],
      waitingNodes: waiting,
      findNodeByAddress: () => node,
    });
  expect(view('node-1')).toMatchObject({ name: 'node1', node: 'node-1' });
  expect(view('node1')).not.toHaveProperty('node');
  expect(view('node-1', ['node-1']).message).toBe('Waits for the upgrade of the others');
  expect(view('node-1', ['node-2']).message).toBe(first.message);
});
