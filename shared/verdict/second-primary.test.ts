import { expect, test } from 'vitest';
import { activeBackup, dqlite } from '../../test/fakes/shared/replicas.ts';
import { byPacemaker, frozen, noReplica } from '../../test/fakes/shared/states.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Replica } from '../model/replica.ts';
import type { NodeState } from '../model/node.ts';
import { actionRemedy, type Remedy } from './remedy.ts';
import { findRejoinRemedy, findSecondPrimaryRisk, findRemedySecondPrimaryRisk } from './second-primary.ts';

const actions = [{ id: 'rejoin', repairs: 'old primary' }] as const;

/** @param facts of the copies, in their order */
function lab(states: readonly NodeState[], database: DatabaseView, ...facts: readonly Partial<Replica>[]) {
  const replicas = database.replicas.map((one, at) => ({ ...one, ...facts[at] }));
  return {
    nodes: states.map((state, at) => ({ name: `node-${at + 1}`, state })),
    databases: [{ ...database, replicas }],
  };
}

const failedOver = activeBackup(['dead', 'active', 'backup'], 2);
const oneDown = ['stopped', 'running', 'running'] as const;

test('names both primaries, and offers to bring the old one back as a backup', () => {
  expect(findSecondPrimaryRisk(lab(oneDown, failedOver), 'start', ['node-1'], actions)).toEqual({
    nodes: ['node-1'],
    caution: expect.stringMatching(
      /^node-1 was the active server .* although node-2 is active now\. This is split brain/,
    ),
    safeRemedy: { do: 'action', action: 'rejoin', node: 'node-1', backAs: 'backup' },
  });
});

test('goes by the files of a stopped node, even if it was never seen running', () => {
  const start = (facts: Partial<Replica>) =>
    findSecondPrimaryRisk(lab(oneDown, failedOver, facts), 'start', ['node-1'], []);
  expect(start({ leads: null, startsLeading: false })).toBeNull();
  expect(start({ leads: true, startsLeading: false })).toBeNull();
  expect(start({ leads: false, startsLeading: true })?.caution).toMatch(/^node-1 was/);
  expect(start({ leads: null })?.caution).toMatch(/^If node-1 was/);
});

test('has nothing against voters, or against what leaves a node as it is', () => {
  expect(findSecondPrimaryRisk(lab(oneDown, dqlite(['gone', 'up', 'up'])), 'start', ['node-1'], actions)).toBeNull();
  expect(findSecondPrimaryRisk(lab(oneDown, failedOver, { cut: true }), 'reconnect', ['node-1'], actions)).toBeNull();
  const split = lab(['running', 'running'], activeBackup(['active', 'active']));
  expect(findSecondPrimaryRisk(split, 'start', ['node-1', 'node-2'], actions)).toBeNull();
});

test('of a whole lab with two primaries, offers to start the other nodes', () => {
  const all = ['node-1', 'node-2', 'node-3'];
  const down = activeBackup(['dead', 'dead', 'dead']);
  const starting = (...roles: readonly boolean[]) => {
    const facts = roles.map((startsLeading) => ({ leads: null, startsLeading }));
    return findSecondPrimaryRisk(lab(['stopped', 'stopped', 'stopped'], down, ...facts), 'start', all, actions);
  };
  expect(starting(false, true, false)).toBeNull();
  expect(starting(true, true, false)).toMatchObject({
    nodes: ['node-1', 'node-2'],
    safeRemedy: { do: 'start', nodes: ['node-3'] },
  });
});

test('does not offer to follow a primary that cannot be reached, or one that a manager chooses', () => {
  expect(findRejoinRemedy(lab(oneDown, failedOver, { cutFrom: ['node-2'] }), 'node-1', actions)).toBeNull();
  expect(findRejoinRemedy(lab(oneDown, failedOver, {}, { cut: true }), 'node-1', actions)).toBeNull();
  const managed = lab(['paused', 'running', 'running'], { ...failedOver, promotedBy: 'Patroni' });
  expect(findSecondPrimaryRisk(managed, 'resume', ['node-1'], actions)?.safeRemedy).toEqual({
    do: 'kill',
    nodes: ['node-1'],
  });
});

test.for<[Partial<Replica>, boolean]>([
  [{ kind: 'stopped' }, true],
  [frozen, true],
  [{ kind: 'active', answers: true, cut: true }, true],
  [{ kind: 'active', answers: true }, false],
  [{ leads: false }, false],
  [{ ...noReplica, cut: true }, false],
])('brings back a replica with %j as an old primary: %s', ([facts, expected]) => {
  expect(findRejoinRemedy(lab(oneDown, failedOver, facts), 'node-1', actions) !== null).toBe(expected);
});

test.for<[Remedy, boolean]>([
  [{ do: 'restart', nodes: ['node-1'] }, true],
  [actionRemedy('start-server', 'node-1'), true],
  [actionRemedy('rejoin', 'node-1'), false],
  [{ do: 'restart', nodes: ['node-2'] }, false],
  [{ do: 'kill', nodes: ['node-1'] }, false],
  [{ do: 'heal' }, false],
])('after a failover, %j makes a second primary: %s', ([remedy, expected]) => {
  const all = [...actions, { id: 'start-server', repairs: 'server' }] as const;
  expect(findRemedySecondPrimaryRisk(lab(oneDown, failedOver), remedy, all) !== null).toBe(expected);
});

test.for([
  { own: 1, other: 2, source: 1, isReplaced: true },
  { own: 2, other: 1, source: 2, isReplaced: false },
  { own: 2, other: 2, source: 1, isReplaced: false },
  { own: 2, other: 2, source: 2, isReplaced: true },
  { own: null, other: null, source: 2, isReplaced: true },
  { own: null, other: null, source: 3, isReplaced: false },
])(
  'of two stopped primaries, goes by their terms, and then by the source of a backup: %o',
  ({ own, other, source, isReplaced }) => {
    const down = lab(
      ['stopped', 'stopped', 'running'],
      activeBackup(['dead', 'dead', 'backup'], source),
      { term: own },
      { term: other },
    );
    expect(findSecondPrimaryRisk(down, 'start', ['node-1'], [])?.caution ?? '').toMatch(
      isReplaced ? 'node-2 has replaced it' : /^$/,
    );
  },
);

test('says who decides about the writes of a disconnected primary', () => {
  const reconnect = (facts: Partial<DatabaseView>) =>
    findSecondPrimaryRisk(
      lab(['running', 'running'], activeBackup(['cut', 'active'], 2, facts)),
      'reconnect',
      ['node-1'],
      [],
    );
  expect(reconnect({})?.caution).toMatch(/^node-1 is disconnected, and still acts .* clients can write to both/);
  expect(reconnect(byPacemaker)).toMatchObject({
    caution: expect.stringContaining('Pacemaker then chooses'),
    safeRemedy: null,
  });
});

test('names a backup that can tell rival primaries apart, and sees no rivals under a manager', () => {
  const start = (nodes: readonly string[], facts: Partial<DatabaseView> = {}) => {
    const down = activeBackup(['dead', 'dead', 'dead'], 1, facts);
    return findSecondPrimaryRisk(
      lab(['stopped', 'stopped', 'stopped'], down, {}, {}, { startsLeading: false }),
      'start',
      nodes,
      [],
    );
  };
  expect(start(['node-1', 'node-2'])?.caution).toMatch(/only the one that was promoted last\.$/);
  expect(start(['node-1', 'node-2', 'node-3'])?.caution).toContain('Once it runs, node-3 shows');
  expect(start(['node-1', 'node-2'], byPacemaker)).toBeNull();
});

test('reconnects an old primary whose server is stopped without a question', () => {
  const stopped = lab(['running', 'running'], activeBackup(['stopped', 'active'], 2), { cut: true });
  expect(findSecondPrimaryRisk(stopped, 'reconnect', ['node-1'], actions)).toBeNull();
});
