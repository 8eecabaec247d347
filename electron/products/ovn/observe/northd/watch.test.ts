import { expect, test } from 'vitest';
import { northbound } from '../../info.ts';
import { resolveRemotes } from './watch.ts';
import { parseNorthdStatus } from './source.ts';

test.each([
  ['--ovnnb-db=tcp:10.0.0.1:6641,tcp:10.0.0.2:6641,cid:1234', false, ['node-1', 'node-2']],
  ['--ovnnb-db unix:/run/ovn/nb.sock', false, ['node-3']],
  ['--ovnnb-db=unix:/tmp/other.sock', false, []],
  ['--ovnnb-db=tcp:10.0.0.1:6642', false, []],
  ['--ovnnb-db=tcp:10.0.0.100:6641', false, []],
  ['--ovnnb-db=tcp:10.0.0.100:6641', true, null],
  ['--ovnnb-db=tcp:central:6641', false, null],
  ['--pidfile', false, null],
])('the servers that northd reaches with %s (shared address: %s)', (line, hasSharedAddress, servers) => {
  const database = { ...northbound, name: 'OVN_Northbound', socket: '/var/run/ovn/nb.sock', controlSocket: '' };
  const nodeAt = (host: string) => (/\.\d$/.test(host) ? `node-${host.at(-1)}` : null);
  const { remotes } = parseNorthdStatus([], ['ovn-northd', ...line.split(' ')]);
  expect(
    resolveRemotes(remotes.nb, { clientNode: 'node-3', database, findNodeByAddress: nodeAt, hasSharedAddress }),
  ).toEqual(servers);
});
