import { expect, test } from 'vitest';
import { findAgreedRemotes } from './client-access.ts';

const members = [1, 2, 3].map((number) => ({ node: `node-${number}`, address: `10.0.0.${number}` }));
const listAll = (protocol: string, port: number) => members.map(({ address }) => `${protocol}:${address}:${port}`);

/** Decides for node-1, whose Northbound server has one remote, and a socket on each of the ports. */
function find(configured: readonly string[], remote: string | null = 'ptcp:6641', ports = [6641, 6643]) {
  const running = {
    programs: [{ pid: 1, uid: 0, name: 'ovn-northd', argv: ['ovn-northd', `--ovnnb-db=${configured.join(',')}`] }],
    listeners: ports.map((port) => ({ address: '0.0.0.0', port, uid: 0, pid: 2 })),
  };
  const listeners = remote === null ? null : { remotes: [remote], connections: [] };
  return findAgreedRemotes({ address: '10.0.0.1', members }, 'nb', running, listeners);
}

test("takes northd's remotes in the order of the members, if the node's server agrees", () => {
  expect(find(listAll('tcp', 6641).toReversed())).toEqual(listAll('tcp', 6641));
  expect(find(listAll('ssl', 16641), 'pssl:16641', [16641])).toEqual(listAll('ssl', 16641));
});

test.for([
  ['uses the local socket', ['unix:/run/ovn/ovnnb_db.sock']],
  ['lacks a server', listAll('tcp', 6641).slice(0, 2)],
  ['has a former member in place of a present one', [...listAll('tcp', 6641).slice(0, 2), 'tcp:10.0.0.9:6641']],
  ['has one more server than the lab', [...listAll('tcp', 6641), 'tcp:10.0.0.9:6641']],
  ['was given the port of Raft', listAll('tcp', 6643)],
  ['has another protocol than the server', listAll('ssl', 6641)],
] as const)('does not believe a northd that %s', ([, configured]) => {
  expect(find(configured)).toBeNull();
});

test('does not believe northd if the server does not respond or listen', () => {
  expect(find(listAll('tcp', 6641), null)).toBeNull();
  expect(find(listAll('tcp', 6641), 'ptcp:6641', [6643])).toBeNull();
});
