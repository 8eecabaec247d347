import { expect, test } from 'vitest';
import { buildVerdictInput, withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import type { SyncCondition } from '../../test/fakes/shared/replicas.ts';
import { valkeyWithSentinel } from '../../test/fakes/shared/sentinel.ts';
import { byPacemaker, membership } from '../../test/fakes/shared/states.ts';
import type { DatabaseView } from '../model/database.ts';
import { listRepairs } from './repairs.ts';
import { findSecondPrimaryRisk } from './second-primary.ts';

const buildLab = (databases: readonly DatabaseView[]) =>
  buildVerdictInput(
    databases,
    databases[0]?.replicas.filter(({ answers }) => !answers).map(({ node }) => node),
  );

/** The nodes of each repair, with a question mark if it is risky. */
const listStarts = (databases: readonly DatabaseView[]) =>
  listRepairs(buildLab(databases), []).map((remedy) =>
    'nodes' in remedy ? `${remedy.nodes.join(' ')}${remedy.caution === undefined ? '' : '?'}` : remedy.do,
  );

const zoneDown = valkeyWithSentinel(['dead', 'backup', 'dead'], 3);

test('a primary that Sentinel could not replace starts before the nodes that restore the quorum', () => {
  expect(listStarts(zoneDown)).toEqual(['node-3', 'node-1']);
});

test('a command that never saw the primary run finds it through its replica', () => {
  const [valkey, sentinel] = zoneDown;
  const unseen = withReplicaOverrides(valkey, { 'node-1': { leads: null }, 'node-3': { leads: null } });
  expect(listStarts([unseen, sentinel])).toEqual(['node-3', 'node-1']);
});

test('starting them together is a risk, whose alternative is the primary alone', () => {
  expect(findSecondPrimaryRisk(buildLab(zoneDown), 'start', ['node-1', 'node-3'], [])).toEqual({
    nodes: ['node-3'],
    caution: expect.stringContaining('Sentinel may promote a replica before node-3 is back'),
    safeRemedy: { do: 'start', nodes: ['node-3'] },
  });
});

test.for<[string, readonly SyncCondition[], readonly string[]]>([
  ['Sentinel has its quorum', ['dead', 'backup', 'backup'], ['node-1?']],
  [
    'the running Sentinels only lack a vote',
    ['dead', 'dead', 'dead', 'backup', 'backup'],
    ['node-2 node-3', 'node-1?'],
  ],
  ['Sentinel has replaced it', ['dead', 'active', 'backup'], ['node-1?']],
])('starting the primary is risky if %s', ([, conditions, starts]) => {
  expect(listStarts(valkeyWithSentinel(conditions, 1))).toEqual(starts);
});

test('replicas, a whole lab, and the nodes of a manager that starts the servers itself start together', () => {
  expect(listStarts(valkeyWithSentinel(['active', 'dead', 'dead'], 1))).toEqual(['node-2 node-3']);
  expect(listStarts(valkeyWithSentinel(['dead', 'dead', 'dead'], 1))).toEqual(['node-1 node-2 node-3']);
  const managed = { ...zoneDown[0], ...byPacemaker, promotionNeeds: ['corosync'] };
  expect(listStarts([managed, membership({ withoutQuorum: 'freezes' })])).toEqual(['node-1 node-3']);
});
