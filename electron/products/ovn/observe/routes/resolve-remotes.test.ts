import { expect, test } from 'vitest';
import { parseNorthdStatus } from '../northd/source.ts';
import { listPossibleLeaders, resolveRemotes, type RemoteFacts } from './resolve-remotes.ts';

test.each([
  ['--ovnnb-db=tcp:10.0.0.1:6641,tcp:10.0.0.2:6641,cid:1234', false, ['node-1', 'node-2']],
  ['--ovnnb-db unix:/run/ovn/nb.sock', false, ['node-3']],
  ['--ovnnb-db=unix:/tmp/other.sock', false, []],
  ['--ovnnb-db=tcp:10.0.0.1:6642', false, []],
  ['--ovnnb-db=tcp:10.0.0.1:16641', false, null],
  ['--ovnnb-db=tcp:10.0.0.100:6641', false, []],
  ['--ovnnb-db=tcp:10.0.0.100:6641', true, null],
  ['--ovnnb-db=tcp:central:6641', false, null],
  ['--ovnnb-db=tcp:alias:6641', false, ['node-2']],
  ['--ovnnb-db=tcp:10.0.0.1:26641', false, []],
  ['--pidfile', false, null],
])('the servers that northd reaches with %s (shared address: %s)', (line, hasSharedAddress, servers) => {
  const facts: RemoteFacts = {
    clientNode: 'node-3',
    socketPath: '/var/run/ovn/nb.sock',
    findNodeByAddress: (host) => (/\.\d$/.test(host) ? `node-${host.at(-1)}` : null),
    hasSharedAddress,
    resolveHostName: (_, remote) => remote.replace('alias', '10.0.0.2'),
    findRelaySources: (_, port) => (port === 26641 ? ['tcp:10.0.0.2:6641'] : null),
    getPortUse: (_, { port }) => ({ 6641: 'database', 6642: 'none' } as const)[port] ?? 'unknown',
  };
  const { remotes } = parseNorthdStatus([], ['ovn-northd', ...line.split(' ')]);
  expect(listPossibleLeaders(resolveRemotes(remotes.nb, facts))).toEqual(servers);
});
