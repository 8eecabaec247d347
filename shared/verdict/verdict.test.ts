import { describe, expect, test } from 'vitest';
import { buildViewWithLinkFaults } from '../../test/fakes/shared/linked.ts';
import {
  activeBackup,
  cluster,
  database,
  dqlite,
  replica,
  type VoterCondition,
} from '../../test/fakes/shared/replicas.ts';
import { threeVoters } from '../../test/fakes/shared/states.ts';
import type { VerdictInput } from './verdict-types.ts';
import { getQuorum } from './quorum.ts';
import { describeQuorum, formatElapsed } from './strip-cell.ts';
import { computeVerdict } from './verdict.ts';

const up: VoterCondition[] = ['up', 'up', 'up'];

function lab(databases: VerdictInput['databases'], count: number, facts: Partial<VerdictInput> = {}): VerdictInput {
  const nodes = Array.from({ length: count }, (_, i) => ({ name: `node-${i + 1}`, state: 'running' as const }));
  return { state: 'complete', nodes, databases, ...facts };
}

describe('the verdict of a lab', () => {
  test('can lose any node', () => {
    const verdict = computeVerdict(lab([cluster(up), cluster(up, true, { id: 'sb' })], 3), 0);
    expect(verdict).toMatchObject({
      text: 'Can lose any 1 node',
      background: 'none',
      mark: 'ok',
      expendable: ['node-1', 'node-2', 'node-3'],
    });
    expect(verdict.databaseCells[0]).toMatchObject({
      statusText: '3 of 3 voting · can lose 1',
      leaderText: 'node-1 leads · term 3',
      severityColour: 'none',
    });
    expect(computeVerdict(lab([cluster([...up, 'up', 'up'])], 5), 0).text).toBe('Can lose any 2 nodes');
  });

  test('distinguishes a cluster that was not formed from one that does not respond', () => {
    const fresh = [1, 2].map((n) => replica(n, { kind: 'none', votes: null, servers: [] }));
    const verdict = computeVerdict(lab([database(fresh, { protocol: 'dqlite' })], 2), 0);
    expect(verdict).toMatchObject({
      text: 'Not formed yet',
      detail: 'No node is a member',
      background: 'none',
      mark: 'todo',
    });
    expect(verdict.databaseCells[0]?.statusText).toBe('no members · not formed yet');
    const silent = fresh.map((one) => ({ ...one, answers: false }));
    expect(computeVerdict(lab([database(silent, { protocol: 'dqlite' })], 2), 0).text).toBe('No response');
  });

  test('can lose only some nodes', () => {
    const cut = cluster(['silent', 'up', 'up']);
    const spares = [4, 5].map((n) => replica(n, { votes: false, kind: 'spare' }));
    const view = lab([{ ...cut, replicas: [...cut.replicas, ...spares] }], 5);
    expect(computeVerdict(view, 0)).toMatchObject({ text: 'Can lose only node-4 or node-5', background: 'warn' });
    expect(computeVerdict(view, 0).databaseCells[0]?.statusText).toBe('2 of 3 voting · can lose 0');
    expect(computeVerdict({ ...view, nodes: lab([], 9).nodes }, 0).text).toBe('Can lose any node but node-2 or node-3');
  });

  test('cannot lose another node', () => {
    const verdict = computeVerdict(lab([cluster(up), cluster(['up', 'silent', 'up'])], 3), 0);
    expect(verdict).toMatchObject({
      text: 'Cannot lose another node',
      background: 'warn',
      mark: 'warn',
      expendable: ['node-2'],
    });
    expect(verdict.databaseCells.map((cell) => cell.statusText)).toEqual([
      '3 of 3 voting · can lose 1',
      '2 of 3 voting · can lose 0',
    ]);
  });

  test('does not count a server that cannot write, and says why in the second line', () => {
    const { replicas, ...rest } = cluster(up);
    const impaired = { cause: 'cannot-write', message: 'node-2 cannot write: disk full' } as const;
    const databases = [{ ...rest, replicas: replicas.map((one, i) => (i === 1 ? { ...one, impaired } : one)) }];
    const verdict = computeVerdict(lab(databases, 3), 0);
    expect(verdict).toMatchObject({
      expendable: ['node-2'],
      background: 'warn',
      detail: 'node-2 cannot write: disk full',
    });
    expect(verdict.databaseCells[0]?.statusText).toBe('2 of 3 voting · can lose 0');
  });

  test('has a majority but no leader', () => {
    const verdict = computeVerdict(lab([cluster(['silent', 'up', 'up'], false, { leaderlessSince: 1000 })], 3), 1940);
    expect(verdict).toMatchObject({ text: 'Electing a leader', detail: 'OVN NB, term 3' });
    expect(verdict.databaseCells[0]).toMatchObject({
      leaderText: 'no leader for 0.94 s · term 3',
      severityColour: 'danger',
    });
    const leaderless = cluster(['silent', 'up', 'up'], false);
    const both = computeVerdict(lab([leaderless, { ...leaderless, short: 'OVN SB' }], 3), 0);
    expect(both.detail).toBe('OVN NB and OVN SB');
  });

  test('has no majority', () => {
    const lost = cluster(['silent', 'silent', 'up'], false);
    const verdict = computeVerdict(lab([lost, cluster(up, true, { id: 'sb', short: 'OVN SB' })], 3), 0);
    expect(verdict).toMatchObject({
      text: 'OVN NB has no quorum',
      background: 'danger',
      detail: '1 of 3 responds, 2 are needed',
    });
    expect(verdict.databaseCells[0]).toMatchObject({
      statusText: '1 of 3 voting · needs 1 more',
      severityColour: 'danger',
    });
    const both = computeVerdict(lab([lost, { ...lost, short: 'OVN SB' }], 3), 0);
    expect(both.text).toBe('OVN NB and OVN SB have no quorum');
  });

  test('enough servers respond, but they wait for an upgrade', () => {
    const impaired = { cause: 'blocked', message: 'node-1 waits', waitsFor: 'the upgrade of node-3' } as const;
    const waiting = (states: Parameters<typeof dqlite>[0]) => {
      const { replicas, ...rest } = dqlite(states);
      return lab([{ ...rest, replicas: replicas.map((one) => (one.answers ? { ...one, impaired } : one)) }], 3);
    };
    const verdict = computeVerdict(waiting(['up', 'up', 'gone']), 0);
    expect(verdict).toMatchObject({ text: 'Waiting for the upgrade of node-3', background: 'danger', expendable: [] });
    expect(verdict.databaseCells[0]).toMatchObject({
      statusText: 'waiting for the upgrade of node-3',
      severityColour: 'danger',
    });
    // Without a majority, no upgrade helps.
    expect(computeVerdict(waiting(['up', 'gone', 'gone']), 0).text).toBe('dqlite has no quorum');
  });

  test('has no response', () => {
    const verdict = computeVerdict(lab([cluster(['silent', 'silent', 'silent'], false)], 3), 0);
    expect(verdict).toMatchObject({ text: 'No response', background: 'none', mark: 'todo' });
    expect(verdict.databaseCells[0]).toMatchObject({
      statusText: 'unknown · no response',
      leaderText: '',
      severityColour: 'none',
    });
    expect(computeVerdict(lab([], 3), 0)).toMatchObject({ text: 'Unknown', detail: 'Not observed yet' });
    const stopped = lab([], 1, { nodes: [{ name: 'node-1', state: 'stopped' }] });
    expect(computeVerdict(stopped, 0)).toMatchObject({
      text: 'Unknown',
      mark: 'stopped',
      detail: 'No node is running',
    });
  });

  test('waits for the first response of each server', () => {
    const asked = [1, 2, 3].map((n) => replica(n, { answers: false, observedAt: null, votes: null, asking: true }));
    const verdict = computeVerdict(lab([database(asked)], 3), 0);
    expect(verdict).toMatchObject({ text: 'Checking…', detail: 'Waiting for OVN NB', mark: 'run', background: 'none' });
    expect(verdict.databaseCells[0]?.statusText).toBe('unknown · checking');
    const two = cluster(['up', 'up', 'silent']);
    const third = { ...two.replicas[2], observedAt: null, kind: 'unknown', serverId: null, asking: true } as const;
    const view = lab([{ ...two, replicas: [...two.replicas.slice(0, 2), replica(3, third)] }], 3);
    expect(computeVerdict(view, 0)).toMatchObject({ text: 'Checking…', mark: 'run', expendable: [] });
    expect(computeVerdict(view, 0).databaseCells[0]).toMatchObject({
      statusText: '2 of 3 voting · checking',
      severityColour: 'none',
    });
    const cut = {
      ...two,
      replicas: [...cluster(['cut', 'silent', 'silent'], false).replicas.slice(0, 2), replica(3, third)],
    };
    expect(computeVerdict(lab([cut], 3), 0).text).toBe('OVN NB has no quorum');
  });

  test('shows no warning during a deploy until a database has formed', () => {
    const forming = { state: 'forming' } as const;
    const fresh = [1, 2].map((n) => replica(n, { kind: 'none', votes: null, servers: [] }));
    const neutral = { text: 'Starting…', mark: 'run', background: 'none' };
    const detail = 'OVN NB has not formed yet';
    expect(computeVerdict(lab([database(fresh)], 3, forming), 0)).toMatchObject({ ...neutral, detail });
    expect(computeVerdict(lab([], 3, forming), 0)).toMatchObject({ text: 'Unknown', mark: 'run', background: 'none' });
    const electsItself = computeVerdict(lab([cluster(['up'], false)], 3, forming), 0);
    expect(electsItself).toMatchObject({ ...neutral, databaseCells: [{ severityColour: 'none' }] });
    const first = computeVerdict(lab([cluster(['up'])], 3, forming), 0);
    expect(first).toMatchObject({ text: 'One copy, no redundancy', background: 'none', mark: 'run' });
    expect(first.databaseCells[0]?.statusText).toBe('1 of 1 voting · can lose 0');
    expect(computeVerdict(lab([cluster(['up'])], 1), 0)).toMatchObject({
      text: 'Single node, no redundancy',
      mark: 'ok',
    });
  });

  test('shows no warning during a deploy if only one database has formed', () => {
    const promotedLater = activeBackup(['backup', 'backup'], 1, { id: 'nb', promotedBy: 'Pacemaker' });
    const members = cluster(['up', 'up', 'up'], true, { id: 'membership', protocol: 'corosync' });
    const verdict = computeVerdict(lab([members, promotedLater], 3, { state: 'forming' }), 0);
    expect(verdict).toMatchObject({
      text: 'Starting…',
      mark: 'run',
      background: 'none',
      databaseCells: [{ severityColour: 'none' }, { severityColour: 'none' }],
    });
  });

  test('does not call a database unformed before its first response', () => {
    const asked = [1, 2].map((n) => replica(n, { answers: false, observedAt: null, votes: null, asking: true }));
    const verdict = computeVerdict(lab([database(asked)], 2, { state: 'forming' }), 0);
    expect(verdict).toMatchObject({ text: 'Checking…', detail: 'Waiting for OVN NB', mark: 'run' });
  });

  test('keeps all warnings during a run, e.g. a drill', () => {
    const changing = { state: 'forming' } as const;
    const colours = (view: VerdictInput) => {
      const { mark, background, databaseCells } = computeVerdict(view, 2000);
      return [mark, background, ...databaseCells.map((cell) => cell.severityColour)];
    };
    expect(colours(lab([cluster(['silent', 'up', 'up'])], 3, changing))).toEqual(['warn', 'warn', 'warn']);
    const electing = cluster(['silent', 'up', 'up'], false, { leaderlessSince: 1000 });
    expect(colours(lab([electing], 3, changing))).toEqual(['warn', 'none', 'danger']);
    const lost = cluster(['silent', 'silent', 'up'], false);
    expect(colours(lab([lost], 3, changing))).toEqual(['danger', 'danger', 'danger']);
    const none = activeBackup(['dead', 'backup'], 1, { leaderlessSince: 1000 });
    expect(colours(lab([none], 2, changing))).toEqual(['danger', 'danger', 'danger']);
  });

  test('names the stand-bys, which get the vote of a missing voter', () => {
    const roles = ['voter', 'voter', 'voter', 'stand-by', 'stand-by', 'spare', 'spare'];
    const all = dqlite(['up', 'up', 'up', 'up', 'up', 'up', 'up'], true, roles);
    expect(computeVerdict(lab([all], 7), 0)).toMatchObject({
      text: 'Can lose any 1 node',
      detail: 'node-4 and node-5 can replace a lost voter',
    });
    const fewer = dqlite(['up', 'gone', 'up', 'silent', 'up', 'up', 'up'], true, roles);
    expect(computeVerdict(lab([fewer], 7), 0).detail).toBe('node-5 can replace a lost voter');
    expect(computeVerdict(lab([dqlite(['up', 'up', 'up'])], 3), 0).detail).toBe('');
    const relays = [replica(4, { votes: false, kind: 'standby', role: 'stand-by' })];
    const ovn = cluster(up);
    expect(computeVerdict(lab([{ ...ovn, replicas: [...ovn.replicas, ...relays] }], 4), 0).detail).toBe(
      'node-4 can replace a lost voter',
    );
    expect(computeVerdict(lab([dqlite(['up', 'up', 'up', 'up'], true, roles), ovn], 4), 0).detail).toBe(
      'node-4 can replace a lost voter of dqlite, but not of OVN NB',
    );
  });

  test('names the command that gives two voters a third', () => {
    const remedies = [{ do: 'type', node: 'node-3', command: 'enable' }] as const;
    const warnings = [{ code: 'database/even-voters', message: '', database: 'nb', remedies }] as const;
    expect(computeVerdict({ ...lab([cluster(['up', 'up'])], 3), warnings }, 0).detail).toBe(
      'OVN NB needs another voter: run enable on node-3',
    );
  });

  test('does not offer to lose a node that has not joined yet', () => {
    const verdict = computeVerdict(lab([cluster(['up', 'up'])], 3, { state: 'forming' }), 0);
    expect([verdict.text, verdict.mark]).toEqual(['Cannot lose a node', 'warn']);
  });
});

test('quorumWords uses singular and plural', () => {
  expect(describeQuorum(getQuorum(cluster(['up', 'silent'], false)))).toBe('1 of 2 voting · needs 1 more');
});

test('seconds formats a duration', () => {
  expect([940, 9_999, 12_400, 200_000].map(formatElapsed)).toEqual(['0.94 s', '10 s', '12 s', '3 min']);
});

describe('the verdict with a load balancer', () => {
  const balancer = { name: 'balancer', auxiliary: 'balancer', entry: true as const, state: 'running' as const };
  const verdictWith = (facts: object) => {
    const members = lab([cluster(up)], 3);
    return computeVerdict({ ...members, nodes: [...members.nodes, { ...balancer, ...facts }] }, 0);
  };

  test('does not offer to lose the load balancer', () => {
    expect(verdictWith({})).toMatchObject({
      text: 'Can lose any 1 node',
      detail: 'but not balancer: all clients connect through it',
      expendable: ['node-1', 'node-2', 'node-3'],
    });
  });

  test.each([
    [{ state: 'stopped' }, 'balancer is not running'],
    [{ state: 'paused' }, 'balancer is paused'],
    [{ cut: true }, 'balancer is disconnected'],
    [{ answers: { answers: false } }, 'balancer does not respond'],
    [{ cut: true, answers: { answers: false } }, 'balancer is disconnected'],
  ])('reports only the load balancer if it is not available (%j)', (facts, detail) => {
    expect(verdictWith(facts)).toMatchObject({
      text: 'Clients cannot reach the databases',
      detail,
      background: 'danger',
      expendable: [],
    });
  });

  test('considers the load balancer available until it stops responding', () => {
    for (const answers of [{ answers: true }, { answers: false, asking: true }])
      expect(verdictWith({ answers }).text).toBe('Can lose any 1 node');
    const nodes = [...lab([], 3).nodes, { ...balancer, answers: { answers: false } }];
    expect(computeVerdict(lab([cluster(up)], 3, { nodes, state: 'forming' }), 0).text).toBe('Can lose any 1 node');
  });

  test('ignores the load balancer if the engine does not respond, or if all nodes are stopped', () => {
    expect(verdictWith({ state: 'unreachable' }).text).toBe('Can lose any 1 node');
    const resting = [
      { ...balancer, state: 'stopped' as const },
      { name: 'node-1', state: 'stopped' as const },
    ];
    expect(computeVerdict({ state: 'complete', nodes: resting, databases: [] }, 0).detail).toBe('No node is running');
  });
});

describe('a lab that cannot be judged now', () => {
  const working = buildViewWithLinkFaults([threeVoters()], []);
  const noPromise = { background: 'none', margin: 0, expendable: [], healthy: false };

  test('gives nothing away during a challenge', () => {
    expect(computeVerdict({ ...working, concealed: true }, 0)).toMatchObject({
      ...noPromise,
      text: 'A challenge hides the status',
      mark: 'todo',
      databaseCells: [],
    });
  });

  test('keeps its last headline during a snapshot, if it had one', () => {
    const paused = buildViewWithLinkFaults([dqlite(['paused', 'paused', 'paused'])], []);
    expect(computeVerdict({ ...paused, saving: { before: working } }, 0)).toMatchObject({
      text: 'Can lose any 1 node',
      detail: 'Taking a snapshot',
      mark: 'ok',
      healthy: false,
    });
    expect(computeVerdict({ ...paused, saving: { before: null } }, 0)).toEqual({
      ...noPromise,
      text: 'Taking a snapshot',
      detail: '',
      mark: 'run',
      databaseCells: [],
    });
  });

  test('is not green before all checks have ended, but shows a problem at once', () => {
    expect(computeVerdict({ ...working, unsettled: true }, 0)).toMatchObject({
      ...noPromise,
      text: 'Checking…',
      mark: 'run',
    });
    expect(computeVerdict({ ...working, databases: [cluster(['up', 'silent'])], unsettled: true }, 0).mark).toBe(
      'danger',
    );
  });
});
