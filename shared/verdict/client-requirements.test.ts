import { expect, it } from 'vitest';
import { buildVerdictInput } from '../../test/fakes/shared/judged.ts';
import { cluster, type VoterCondition } from '../../test/fakes/shared/replicas.ts';
import { canWrite } from './can-write.ts';
import { computeVerdict } from './verdict.ts';

/** A healthy cluster that node-1 leads, with a client on node-2 that knows the servers with these numbers. */
function buildLab(size: number, numbers: readonly number[], needsLeader = false) {
  const client = { name: 'agent', node: 'node-2', servers: numbers.map((number) => `node-${number}`), needsLeader };
  const database = cluster(Array.from({ length: size }, (): VoterCondition => 'up'));
  return buildVerdictInput([{ ...database, short: 'DB', restrictedClients: [client] }]);
}

it.each([
  [3, [1], false, 'Can lose only node-2 or node-3'],
  [3, [3], false, 'Can lose only node-1 or node-2'],
  [3, [2], false, 'Can lose any 1 node'],
  [3, [], false, 'Can lose any 1 node'],
  [3, [1, 3], false, 'Can lose any 1 node'],
  [5, [1, 3], false, 'Can lose any 1 node'],
  [3, [1, 2], true, 'Can lose only node-2 or node-3'],
  [3, [1, 2, 3], true, 'Can lose any 1 node'],
])('of %i servers, a client knows %j (needs the leader: %s): %s', (size, numbers, needsLeader, text) => {
  expect(computeVerdict(buildLab(size, numbers, needsLeader), 0).text).toBe(text);
});

it('names the client, and does not rule out the writes of others', () => {
  const why = 'agent on node-2 reaches DB only through node-1';
  expect(computeVerdict(buildLab(3, [1]), 0)).toMatchObject({ mark: 'warn', detail: why });
  expect(canWrite(buildLab(3, [1]), ['node-1'])).toMatchObject({ canWrite: false, isUncertain: true, why });
});

it('needs no server for a client whose own node is lost', () => {
  expect(canWrite(buildLab(5, [1]), ['node-1', 'node-2'])).toEqual({ canWrite: true });
});
