import { describe, expect, it } from 'vitest';
import { listFailoverReadyNodes, getReplicationStatus } from '../../../../shared/verdict/activity.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { computeVerdict } from '../../../../shared/verdict/verdict.ts';
import { adviseOnPostgresFailover } from './advice.ts';
import { assessCommits } from './commits.ts';
import { buildPostgresReplicas } from './database-view.ts';
import type { PostgresServerFacts } from './server-facts.ts';
import { countRequiredStandbys } from './report.ts';
import {
  postgresAddressBook,
  postgresPrimaryFacts,
  postgresServerFacts,
  postgresStandbyFacts,
} from '../../../../test/fakes/products/postgres-servers.ts';
import { streamingReplication } from '../traits.ts';

const view = (...all: readonly PostgresServerFacts[]): DatabaseView => ({
  id: 'postgres',
  title: 'PostgreSQL',
  short: 'PostgreSQL',
  ...streamingReplication,
  electionTimer: null,
  ...assessCommits(all, postgresAddressBook),
  replicas: buildPostgresReplicas(all, postgresAddressBook),
});

function headline(...all: readonly PostgresServerFacts[]) {
  const nodes = all.map(({ node }) => ({ name: node.name, state: node.state }));
  const { text, detail, expendable } = computeVerdict({ state: 'complete', nodes, databases: [view(...all)] }, 1);
  return { text, detail, expendable };
}

describe('a primary and its standbys', () => {
  const three = [
    postgresPrimaryFacts('node-1', [2, 3]),
    postgresStandbyFacts('node-2', 1),
    postgresStandbyFacts('node-3', 1),
  ];

  it('show their roles, their timeline, and the lag that the primary reports', () => {
    const { replicas } = view(...three);
    expect(replicas.map(({ kind, role, status, term }) => [kind, role, status, term])).toEqual([
      ['active', 'primary', 'accepts writes', 1],
      ['standby', 'standby', 'streaming', 1],
      ['standby', 'standby', 'streaming', 1],
    ]);
    expect(replicas[2]?.sync).toMatchObject({ node: 'node-1', connected: true, lag: { bytes: 300, seconds: 0.5 } });
  });

  it('can lose each standby, but not the primary, because nothing promotes automatically', () => {
    expect(headline(...three)).toEqual({
      text: 'Can lose only node-2 or node-3',
      detail: 'node-1 is the primary · promotion by hand',
      expendable: ['node-2', 'node-3'],
    });
  });

  it('do not count a standby that no longer receives', () => {
    const database = view(
      postgresPrimaryFacts('node-1', [2]),
      postgresStandbyFacts('node-2', 1),
      postgresStandbyFacts('node-3', 1, { receiver: null }),
    );
    expect(listFailoverReadyNodes(database)).toEqual(['node-2']);
    expect(database.replicas.map((one) => getReplicationStatus(one, database)?.reason)).toEqual([
      undefined,
      '',
      'no connection to node-1',
    ]);
  });

  it('have no primary once it is stopped', () => {
    const stopped = postgresServerFacts('node-1', {}, { answers: false }, { state: 'stopped' });
    expect(headline(stopped, postgresStandbyFacts('node-2', 1, { receiver: null })).text).toBe(
      'PostgreSQL has no primary',
    );
  });

  it('are split if the old primary is back', () => {
    const both = headline(postgresPrimaryFacts('node-1', []), postgresPrimaryFacts('node-2', [], { timeline: 2 }));
    expect(both).toMatchObject({ text: 'PostgreSQL is split', detail: 'node-1 and node-2 both accept writes' });
  });
});

describe('synchronous replication', () => {
  const any = { synchronous: 'ANY 1 (*)' };

  it('cannot lose its only standby, because commits would wait', () => {
    expect(headline(postgresPrimaryFacts('node-1', [2], any), postgresStandbyFacts('node-2', 1))).toMatchObject({
      text: 'Cannot lose a node',
      expendable: [],
    });
    expect(
      headline(
        postgresPrimaryFacts('node-1', [2, 3], any),
        postgresStandbyFacts('node-2', 1),
        postgresStandbyFacts('node-3', 1),
      ).expendable,
    ).toEqual(['node-2', 'node-3']);
  });

  it('says that clients cannot write without a standby, before the primary notices that it is gone', () => {
    const dead = postgresStandbyFacts('node-2', 1, {}, { answers: false });
    const stopped = { ...dead, node: { ...dead.node, state: 'stopped' as const } };
    expect(headline(postgresPrimaryFacts('node-1', [2], any), stopped)).toMatchObject({
      text: 'Clients cannot write to PostgreSQL',
      detail: 'Commits wait for a synchronous standby: 0 connected',
    });
  });

  it.each([
    ['', 0],
    ['*', 1],
    ['a, b', 1],
    ['ANY 2 (a, b, c)', 2],
    ['first 1 (a)', 1],
    ['3 (a, b, c)', 3],
  ])('%j waits for %i', (names, number) => expect(countRequiredStandbys(names)).toBe(number));
});

it('shows that a standby does not replay, although it streams', () => {
  const [, paused] = view(
    postgresPrimaryFacts('node-1', [2]),
    postgresStandbyFacts('node-2', 1, { paused: true }),
  ).replicas;
  expect(paused).toMatchObject({ status: 'streaming, replay paused', sync: { connected: true, paused: true } });
});

it('advises the standby with least to replay, among those that have received the same', () => {
  const waiting = (name: string, position: string) =>
    postgresStandbyFacts(name, 1, { receiver: null, received: '0/900', position });
  const all = [waiting('node-2', '0/100'), waiting('node-3', '0/900')];
  expect(adviseOnPostgresFailover('pg', view(...all), all).fix).toBe(
    'Promote node-3 or node-2: `quorate do pg promote node-3`',
  );
});

describe('synchronous_commit', () => {
  const synchronous = 'ANY 1 (*)';

  it.each(['local', 'off'])('%s lets commits wait for no standby', (commit) => {
    expect(assessCommits([postgresPrimaryFacts('node-1', [], { synchronous, commit })], postgresAddressBook)).toEqual(
      {},
    );
    const { replicas, commitsNeed } = view(
      postgresPrimaryFacts('node-1', [2], { synchronous, commit }),
      postgresStandbyFacts('node-2', 1),
    );
    expect([commitsNeed, replicas[1]?.sync?.synchronous]).toEqual([undefined, undefined]);
  });

  it("goes by the value of the clients' role, and not by the server's", () => {
    const outageOf = (commit: string, value: string) => {
      const client = {
        exists: true,
        settings: [{ name: 'synchronous_commit', value, forRole: true, forDatabase: false }],
      };
      return assessCommits([postgresPrimaryFacts('node-1', [], { synchronous, commit, client })], postgresAddressBook)
        .outage?.why;
    };
    expect([outageOf('on', 'local'), outageOf('local', 'on')]).toEqual([
      undefined,
      'Commits wait for a synchronous standby: 0 connected',
    ]);
  });

  it('waits for a paused first standby, although a second one could replace it', () => {
    const { standbys } = postgresPrimaryFacts('node-1', [2, 3]).report ?? expect.fail('no report');
    const first = postgresServerFacts('node-1', {
      synchronous: '*',
      standbys: standbys.map((one, at) => ({ ...one, sync: at === 0 ? 'sync' : 'potential' })),
    });
    const paused = postgresServerFacts('node-2', { recovery: true }, { answers: false }, { state: 'paused' });
    expect(assessCommits([first, paused, postgresStandbyFacts('node-3', 1)], postgresAddressBook).outage?.why).toMatch(
      /^Commits wait for node-2 until/,
    );
  });

  it.each([
    [{ paused: true }, 'its replay is paused'],
    [{ applyDelay: 3_600_000 }, 'its replay is delayed by 3600 s'],
  ])('remote_apply needs a standby that applies, not one with %j', (held, why) => {
    const commitsOf = (commit: string, standbys: number[]) =>
      assessCommits(
        [
          postgresPrimaryFacts('node-1', standbys, { synchronous, commit }),
          postgresStandbyFacts('node-2', 1, held),
          postgresStandbyFacts('node-3', 1),
        ],
        postgresAddressBook,
      );
    expect(commitsOf('remote_apply', [2]).outage?.why).toBe(
      `Commits wait until node-2 has applied them (remote_apply), but ${why}`,
    );
    expect(commitsOf('remote_apply', [2, 3])).toEqual({
      commitsNeed: ['node-3'],
      needsFollowers: { count: 1, among: ['node-3'] },
    });
    expect(commitsOf('on', [2])).toEqual({ commitsNeed: ['node-2'], needsFollowers: { count: 1, among: ['node-2'] } });
  });
});
