import { describe, expect, test } from 'vitest';
import { buildVerdictInput, withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { activeBackup, cluster, dqlite, replica } from '../../test/fakes/shared/replicas.ts';
import { byPacemaker, noReplica } from '../../test/fakes/shared/states.ts';
import type { DatabaseView } from '../model/database.ts';
import { listForecastSentences } from '../model/resize-forecast.ts';
import { forecastResize } from './resize-forecast.ts';
import type { RoleRule, RoleRules } from './resized-lab.ts';

const allUp = (count: number) => Array.from({ length: count }, () => 'up' as const);
const roles = ['voter', 'voter', 'voter', 'stand-by', 'stand-by', 'spare'];

const threeVotes: RoleRule = { countRoles: (members) => ({ voters: members < 3 ? 1 : 3, standbys: 2 }) };
const threeServers: RoleRule = {
  getsServer: (_node, voterCount) => voterCount < 3,
  giveVotes: (nodes) => nodes.map((node) => ({ do: 'type', node, command: 'enable' })),
};

/** Forecasts a change such as `add node-4`. */
function forecast(change: string, databases: readonly DatabaseView[], rules: RoleRules = {}, dead: string[] = []) {
  const [kind, node] = change.split(' ') as ['add' | 'remove', string];
  const lab = { name: 'lab', ...buildVerdictInput(databases, dead) };
  return forecastResize(lab, { roles: rules, maxNodes: 7 }, { kind, node });
}
const say = (...args: Parameters<typeof forecast>) => listForecastSentences(forecast(...args));

describe('without a rule', () => {
  test('a new node votes, and databases with the same change share a sentence', () => {
    expect(say('add node-4', [cluster(allUp(3)), cluster(allUp(3), true, { id: 'sb', short: 'OVN SB' })])).toEqual([
      'node-4 becomes a voter of OVN NB and OVN SB, which grow from 3 voters to 4.',
      'Afterwards, the lab can lose any 1 node, as before.',
      'To survive the loss of any 2 nodes after that, add 1 more node with `quorate member add lab`.',
    ]);
  });

  test('no node beyond the limit of the recipe is advised', () => {
    expect(forecast('add node-7', [cluster(allUp(6))])).toMatchObject({ margin: 3 });
    expect(forecast('add node-7', [cluster(allUp(6))]).advice).toBeUndefined();
  });

  test('a voter that is down stays lost, and is the first thing to repair', () => {
    const degraded = [cluster(['up', 'up', 'up', 'silent', 'up'])];
    expect(say('remove node-1', degraded, {}, ['node-4'])).toEqual([
      'OVN NB shrinks from 5 voters to 4.',
      'Afterwards, the lab cannot lose another node.',
      'Start node-4 to regain a vote: `quorate start lab node-4`.',
    ]);
    expect(forecast('remove node-4', degraded, {}, ['node-4']).margin).toBe(1);
  });

  test('a new standby does not help a primary that is promoted by hand', () => {
    expect(say('add node-3', [activeBackup(['active', 'backup'])])).toEqual([
      'node-3 becomes a backup of OVN NB.',
      'Afterwards, the lab can lose only node-2 or node-3.',
    ]);
  });

  test('a removed primary is succeeded by a node that is not named', () => {
    expect(say('remove node-1', [activeBackup(['active', 'backup', 'backup'], 1, byPacemaker)]).slice(0, 2)).toEqual([
      'Another node becomes the active server of OVN NB, which is left with 1 backup.',
      'Afterwards, the lab can lose any 1 node.',
    ]);
  });

  test('a program that runs beside every server also runs beside the new one', () => {
    const parts = [{ name: 'northd', nodes: ['node-1', 'node-2'] }];
    expect(forecast('add node-3', [activeBackup(['active', 'backup'], 1, { ...byPacemaker, parts })]).margin).toBe(2);
  });

  test('a reported quorum is only assumed to follow the majority down', () => {
    expect(forecast('remove node-4', [cluster(allUp(4), true, { needed: 3 })]).outcome).toMatch(/unless OVN NB is set/);
  });
});

describe('in a product that assigns the votes', () => {
  const rules = { dqlite: threeVotes, nb: threeServers };
  const withChassis = { ...cluster(allUp(3)), replicas: [...cluster(allUp(3)).replicas, replica(4, noReplica)] };

  test.for([
    [1, 'stand-by', 1],
    [2, 'voter', 3],
    [3, 'stand-by', 3],
    [5, 'spare', 3],
  ] as const)('a node that joins %i members becomes a %s', ([size, role, voters]) => {
    const database = dqlite(allUp(size), true, size === 2 ? ['voter', 'stand-by'] : roles);
    expect(forecast(`add node-${size + 1}`, [database], rules).databases).toEqual([{ id: 'dqlite', role, voters }]);
  });

  test('each database has its own role, and nothing is advised if nothing helps', () => {
    expect(say('add node-4', [dqlite(allUp(3)), cluster(allUp(3))], rules)).toEqual([
      'node-4 becomes a stand-by of dqlite, which keeps 3 voters.',
      'node-4 gets no replica of OVN NB, which keeps 3 voters.',
      'Afterwards, the lab can lose any 1 node, as before.',
    ]);
  });

  test('a stand-by takes over the vote, and the command for the other database is named', () => {
    expect(say('remove node-3', [dqlite(allUp(4), true, roles), withChassis], rules)).toEqual([
      'dqlite keeps 3 voters: node-4 takes over the vote of node-3.',
      'OVN NB shrinks from 3 voters to 2.',
      'Afterwards, the lab can lose only node-4.',
      'To survive the loss of any 1 node after that, run `quorate exec lab node-4 -- enable`.',
    ]);
  });

  test('a spare without a server, which cannot respond, can get a vote', () => {
    const database = withReplicaOverrides(dqlite(allUp(2), true, ['voter', 'spare']), { 'node-2': { answers: false } });
    expect(forecast('add node-3', [database], rules).margin).toBe(1);
  });

  test('one of two stand-bys is not named', () => {
    expect(say('remove node-3', [dqlite(allUp(5), true, roles)], rules)[0]).toContain('another member takes over');
  });
});

describe('says less if it cannot know', () => {
  test('the role, where members have no vote and the recipe has no rule', () => {
    expect(say('add node-5', [dqlite(allUp(4), true, roles)])).toEqual([
      'The role of node-5 in dqlite is not known in advance.',
    ]);
  });

  test.for<[string, DatabaseView]>([
    ['a quorum that is no majority', cluster(allUp(3), true, { needed: 3 })],
    [
      'a standby that the manager passes over',
      withReplicaOverrides(activeBackup(['active', 'backup', 'backup'], 1, byPacemaker), {
        'node-3': { passedOver: 'node-3 is not synchronous' },
      }),
    ],
  ])('the margin, with %s', ([, database]) => {
    expect(say('add node-4', [database])).toEqual([expect.stringContaining('node-4 becomes a')]);
  });

  test('anything, without a quorum', () => {
    expect(say('add node-4', [cluster(['up', 'silent', 'silent'])])).toEqual([]);
  });
});
