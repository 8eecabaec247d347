import { describe, expect, test } from 'vitest';
import {
  cluster,
  database,
  dqlite,
  replica,
  type DqliteCondition,
  type VoterCondition,
} from '../../test/fakes/shared/replicas.ts';
import { getQuorum } from './quorum.ts';

/** All combinations of states for `size` voters. */
function combinationsOf(size: number): VoterCondition[][] {
  if (size === 0) return [[]];
  return combinationsOf(size - 1).flatMap((rest) =>
    (['up', 'silent', 'cut'] as const).map((condition) => [...rest, condition]),
  );
}

describe('quorumOf', () => {
  test.each([1, 2, 3, 4, 5, 6])('is correct for all combinations of %i voters', (size) => {
    for (const conditions of combinationsOf(size)) {
      const up = conditions.filter((condition) => condition === 'up').length;
      const answering = Math.max(up, conditions.includes('cut') ? 1 : 0);
      const needed = Math.floor(size / 2) + 1;
      const known = answering > 0;
      const lost = answering < needed;
      const quorum = getQuorum(cluster(conditions, up >= needed));
      expect(quorum, conditions.join(' ')).toMatchObject({
        state: !known ? 'unknown' : lost ? 'lost' : up >= needed ? 'quorum' : 'no-leader',
        voters: known ? size : 0,
        needed: known ? needed : 0,
        answering,
        canLose: !known || lost ? 0 : answering - needed,
        leader: up >= needed ? `node-${conditions.indexOf('up') + 1}` : null,
      });
    }
  });

  test('distinguishes a majority without a leader from a lost quorum', () => {
    expect(getQuorum(cluster(['silent', 'up', 'up'], false))).toMatchObject({ state: 'no-leader', answering: 2 });
    expect(getQuorum(cluster(['silent', 'silent', 'up'], false))).toMatchObject({ state: 'lost', answering: 1 });
  });

  test('does not count a disconnected voter, even before the voters notice', () => {
    const unaware = (...cut: string[]) => {
      const { replicas, ...rest } = cluster(['up', 'up', 'up']);
      return getQuorum({
        ...rest,
        replicas: replicas.map((one) => (cut.includes(one.node) ? { ...one, cut: true } : one)),
      });
    };
    expect(unaware('node-2')).toMatchObject({ state: 'quorum', answering: 2, canLose: 0, leader: 'node-1' });
    expect(unaware('node-1')).toMatchObject({ state: 'no-leader', answering: 2, canLose: 0, leader: null });
    expect(unaware('node-1', 'node-2')).toMatchObject({ state: 'lost', answering: 1, canLose: 0, leader: null });
    expect(unaware('node-1', 'node-2', 'node-3')).toMatchObject({ state: 'lost', answering: 1, canLose: 0 });
    const [alone] = cluster(['up']).replicas;
    expect(getQuorum(database([{ ...alone!, cut: true }]))).toMatchObject({ state: 'quorum', leader: 'node-1' });
  });

  test('does not count an impaired voter, and returns the reason', () => {
    const { replicas, ...rest } = cluster(['up', 'up', 'up']);
    const impaired = { cause: 'cannot-write', message: 'node-2 cannot write: disk full' } as const;
    const some = (...names: string[]) =>
      getQuorum({ ...rest, replicas: replicas.map((one) => (names.includes(one.node) ? { ...one, impaired } : one)) });
    expect(some('node-2')).toMatchObject({
      state: 'quorum',
      voters: 3,
      answering: 2,
      canLose: 0,
      voting: ['node-1', 'node-3'],
      impaired: [impaired.message],
    });
    expect(some('node-2', 'node-3')).toMatchObject({ state: 'lost', answering: 1 });
  });

  test('does not add up the two halves of a split cluster', () => {
    const servers = [1, 2, 3, 4].map((n) => ({ id: `000${n}`, address: `tcp:10.0.0.${n}:6643`, node: `node-${n}` }));
    const half = (n: number, peer: number) => replica(n, { connected: false, servers, peers: [`000${peer}`] });
    expect(getQuorum(database([half(1, 2), half(2, 1), half(3, 4), half(4, 3)]))).toMatchObject({
      state: 'lost',
      voters: 4,
      answering: 2,
    });
  });

  test('prefers the leader with the newer term, then the newer response, and ignores leaders that do not respond', () => {
    const claim = (n: number, facts: object) => replica(n, { leads: true, role: 'leader', ...facts });
    const leader = (...replicas: ReturnType<typeof claim>[]) => getQuorum(database(replicas)).leader;
    expect(leader(claim(1, { term: 3, observedAt: 900 }), claim(2, { term: 4, observedAt: 100 }))).toBe('node-2');
    expect(leader(claim(1, { term: 4, observedAt: 900 }), claim(2, { term: 4, observedAt: 100 }))).toBe('node-1');
    expect(leader(claim(1, { term: 9, answers: false }), claim(2, { term: 4 }))).toBe('node-2');
    expect(leader(claim(1, { term: 9, answers: false }), replica(2))).toBeNull();
  });

  test('lists the nodes that disagree about the leader', () => {
    const replicas = [
      replica(1, { leads: true, term: 3 }),
      replica(2, { leads: true, term: 4 }),
      replica(3, { leader: 'node-1', term: 3 }),
      replica(4, { leader: 'node-2', term: 4 }),
    ];
    expect(getQuorum(database(replicas))).toMatchObject({
      leader: 'node-2',
      disagreeing: ['node-1', 'node-3'],
      disagreement: 'node-1 still claims to lead in term 3; node-3 names node-1 in term 3; node-2 leads in term 4.',
    });
    expect(getQuorum(database(replicas.slice(1, 2))).disagreement).toBeNull();
  });

  test('reports no disagreement if all nodes name the same leader, even if it is gone', () => {
    const after = [1, 2, 3].map((n) => replica(n, { leader: 'node-1', answers: n !== 1 }));
    expect(getQuorum(database(after, { protocol: 'dqlite' }))).toMatchObject({
      state: 'no-leader',
      disagreement: null,
    });
  });

  test('does not count a kicked server that came back, and ignores its term', () => {
    const healthy = cluster(['up', 'up', 'up']);
    const kicked = replica(4, {
      role: 'candidate',
      term: 99,
      connected: false,
      servers: healthy.replicas[0]?.servers ?? [],
    });
    expect(getQuorum(database([...healthy.replicas, kicked]))).toMatchObject({ voters: 3, answering: 3, term: 3 });
  });

  test('does not count a candidate while there is a leader, even if it is still connected', () => {
    const { replicas } = cluster(['up', 'up', 'up']);
    const isolated = replicas.map((one, i) =>
      i === 2 ? { ...one, role: 'candidate', kind: 'candidate' as const } : one,
    );
    expect(getQuorum(database(isolated))).toMatchObject({ voters: 3, answering: 2, voting: ['node-1', 'node-2'] });
  });

  test('counts a server that does not belong to a node of the lab', () => {
    const [first, second] = cluster(['up', 'up', 'up']).replicas;
    if (first === undefined || second === undefined) throw new Error('there are two replicas');
    expect(getQuorum(database([first, second]))).toMatchObject({ voters: 3, answering: 2, canLose: 0 });
  });

  test('is unknown until a Raft server sends its list of servers, and counts votes in databases without such lists', () => {
    expect(getQuorum(database([replica(1), replica(2)]))).toMatchObject({ state: 'unknown', voters: 0 });
    const silent = replica(3, { answers: false });
    expect(
      getQuorum(database([replica(1, { leads: true }), replica(2), silent], { protocol: 'dqlite' })),
    ).toMatchObject({
      state: 'quorum',
      voters: 3,
      answering: 2,
    });
  });

  test('does not report a lost quorum before every voter was asked, unless the others are disconnected', () => {
    const unreachable = (n: number) =>
      replica(n, { answers: false, observedAt: null, kind: 'unknown', serverId: null, votes: null });
    const { replicas } = cluster(['up', 'up', 'up']);
    const [first, second, third] = replicas;
    if (first === undefined || second === undefined || third === undefined) throw new Error('there are three replicas');
    const state = (...some: (typeof first)[]) => getQuorum(database(some)).state;
    expect(state(unreachable(1), second, unreachable(3))).toBe('unknown');
    expect(state(unreachable(1), second, third)).toBe('unknown');
    expect(state(first, second, unreachable(3))).toBe('quorum');
    expect(state(unreachable(1), { ...second, connected: false }, unreachable(3))).toBe('lost');
    expect(state(unreachable(1), { ...second, leader: null }, { ...third, leader: null })).toBe('no-leader');
    expect(state({ ...first, answers: false, kind: 'gone' }, second, { ...third, answers: false })).toBe('lost');
  });

  test('ignores copies without a vote', () => {
    const standby = replica(4, { votes: false, kind: 'standby', role: 'stand-by' });
    expect(getQuorum(database([...cluster(['up', 'silent', 'up']).replicas, standby]))).toMatchObject({
      voters: 3,
      answering: 2,
    });
    expect(getQuorum(database([standby])).state).toBe('unknown');
    expect(getQuorum(database([standby], { protocol: 'dqlite' })).state).toBe('unknown');
  });

  test('takes far less than a frame for 200 nodes', () => {
    const voters = cluster(Array.from({ length: 7 }, () => 'up' as const)).replicas;
    const spares = Array.from({ length: 193 }, (_, i) => replica(i + 8, { votes: false, kind: 'spare' }));
    const big = database([...voters, ...spares]);
    getQuorum(big);
    const start = Date.now();
    for (let i = 0; i < 100; i++) getQuorum(big);
    expect((Date.now() - start) / 100).toBeLessThan(2);
  });
});

describe('quorumOf a dqlite database', () => {
  /** All combinations of states for `size` voters. */
  function combinations(size: number): DqliteCondition[][] {
    if (size === 0) return [[]];
    const conditions = ['up', 'silent', 'paused', 'gone', 'cut'] as const;
    return combinations(size - 1).flatMap((rest) => conditions.map((condition) => [...rest, condition]));
  }

  test.each([1, 2, 3, 5])('is correct for all combinations of %i voters', (size) => {
    const needed = Math.floor(size / 2) + 1;
    for (const conditions of combinations(size)) {
      const up = conditions.filter((condition) => condition === 'up').length;
      const cut = conditions.includes('cut');
      // A disconnected voter is a group of its own.
      const answering = Math.max(up, cut ? 1 : 0);
      const led = up >= needed;
      const state = answering === 0 ? 'unknown' : answering < needed ? 'lost' : led ? 'quorum' : 'no-leader';
      expect(getQuorum(dqlite(conditions, led)), conditions.join(' ')).toMatchObject({
        state,
        voters: state === 'unknown' ? 0 : size,
        answering,
        canLose: state === 'quorum' || state === 'no-leader' ? answering - needed : 0,
        leader: led ? `node-${conditions.indexOf('up') + 1}` : null,
        disagreement: null,
      });
    }
  });

  test('ignores stand-bys and spares', () => {
    const roles = ['voter', 'voter', 'voter', 'stand-by', 'stand-by', 'spare', 'spare'];
    const others = ['gone', 'silent', 'paused', 'cut'] as const;
    expect(getQuorum(dqlite(['up', 'up', 'up', ...others], true, roles))).toMatchObject({
      state: 'quorum',
      voters: 3,
      answering: 3,
      canLose: 1,
      members: ['node-1', 'node-2', 'node-3'],
    });
    expect(getQuorum(dqlite(['gone', 'gone', 'up', 'up', 'up', 'up', 'up'], false, roles))).toMatchObject({
      state: 'lost',
      voters: 3,
      needed: 2,
      answering: 1,
    });
    const seven = dqlite(['up', 'up', 'up', 'up', 'gone', 'gone', 'gone']);
    expect(getQuorum(seven)).toMatchObject({ state: 'quorum', voters: 7, answering: 4, canLose: 0 });
  });

  test("uses the leader's list of voters, even if a demoted server still considers itself a voter", () => {
    const roles = ['spare', 'voter', 'voter', 'voter'];
    const { replicas, ...rest } = dqlite(['up', 'up', 'up', 'up'], true, roles);
    const thinks = { role: 'voter', kind: 'voter', votes: true } as const;
    const back = { ...rest, replicas: replicas.map((one, i) => (i === 0 ? { ...one, ...thinks } : one)) };
    expect(getQuorum(back)).toMatchObject({ voters: 3, answering: 3, members: ['node-2', 'node-3', 'node-4'] });
  });

  test('does not report a lost quorum before every voter was asked if one of them names a leader', () => {
    const { replicas, ...rest } = dqlite(['up', 'up', 'up']);
    const unreachable = { kind: 'unknown', answers: false, observedAt: null, serverId: null, votes: null } as const;
    const state = (...silent: number[]) =>
      getQuorum({
        ...rest,
        replicas: replicas.map((one, i) => (silent.includes(i) ? { ...one, ...unreachable } : one)),
      }).state;
    expect(state(0, 2)).toBe('unknown');
    expect(state(0)).toBe('unknown');
    expect(state(2)).toBe('quorum');
    const leaderless = dqlite(['up', 'up', 'up'], false).replicas.map((one, i) =>
      i === 1 ? one : { ...one, ...unreachable },
    );
    expect(getQuorum({ ...rest, replicas: leaderless }).state).toBe('lost');
  });
});
