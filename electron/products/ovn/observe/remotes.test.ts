import { expect, test } from 'vitest';
import { computeVerdict } from '../../../../shared/verdict/verdict.ts';
import { buildVerdictInput } from '../../../../test/fakes/shared/judged.ts';
import { cluster } from '../../../../test/fakes/shared/replicas.ts';
import { addRestrictedClients, checkClientRemotes } from './remotes.ts';
import { resolveRemotes } from './routes/resolve-remotes.ts';

/** Port 6642 has the servers, and port 80 a proxy. The relay on port 100 uses all servers, that on port 10N node-N. */
const at = (port: number, ...numbers: readonly number[]) => numbers.map((number) => `tcp:10.0.0.${number}:${port}`);
const relaySources: Readonly<Record<string, readonly string[]>> = {
  100: at(6642, 1, 2, 3),
  103: at(6642, 3),
  104: at(104, 1),
  '/run/relay.sock': at(6642, 1),
};

/** Checks the `ovn-remote` of node-2, in a lab whose node-4 and node-5 have no servers. node-5 is stopped. */
function check(remotes: readonly string[]) {
  const database = { ...cluster(['up', 'up', 'up']), id: 'sb', short: 'OVN SB' };
  const paths = resolveRemotes(remotes, {
    clientNode: 'node-2',
    socketPath: '/run/sb.sock',
    resolveHostName: (_, remote) => remote,
    findRelaySources: (_, portOrPath) => relaySources[portOrPath] ?? null,
    findNodeByAddress: (host) => `node-${host.at(-1)}`,
    hasSharedAddress: false,
    getPortUse: (_, { port }) => (port === 6642 ? 'database' : 'unknown'),
  });
  const finding = checkClientRemotes('a', database, {
    node: 'node-2',
    databaseId: 'sb',
    paths: paths ?? expect.fail('not resolved'),
    runningNodes: ['node-1', 'node-2', 'node-3', 'node-4'],
    completeRemotes: 'all',
  });
  const verdict = computeVerdict(buildVerdictInput([addRestrictedClients(database, finding ? [finding] : [])]), 0);
  return { needed: finding?.warning.subjects ?? [], verdict };
}

test.each([
  ['one server', at(6642, 1), ['node-1']],
  ['two servers', at(6642, 1, 3), []],
  ['one relay', at(100, 1), ['node-1']],
  ['two relays', at(100, 1, 3), []],
  ['a relay on its own node', at(100, 2), []],
  ['two relays of one server', at(103, 1, 2), ['node-3']],
  ['one relay of one other server', at(103, 1), ['node-1', 'node-3']],
  ['the socket of a local relay of one server', ['unix:/var/run/relay.sock'], ['node-1']],
  ['a proxy', at(80, 3), ['node-3']],
  ['relays without servers beside them, of which one is down', at(100, 4, 5), ['node-4']],
  ['a relay that is its own source', at(104, 1), []],
])('a chassis with %s depends on the right nodes', (_what, remotes, needed) => {
  expect(check(remotes).needed).toEqual(needed);
});

test('the headline counts on the node of the only relay', () => {
  expect(check(at(100, 1)).verdict).toMatchObject({
    text: 'Can lose only node-2 or node-3',
    detail: 'ovn-controller on node-2 reaches OVN SB only through node-1',
  });
});
