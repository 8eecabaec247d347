import { expect, it } from 'vitest';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import { stubDataLoss, findGuardRefusal, stubStaleReplicas } from '../../../../test/fakes/guard.ts';
import { notReplicating, withReplicaOverrides } from '../../../../test/fakes/shared/judged.ts';
import { activeBackup } from '../../../../test/fakes/shared/replicas.ts';
import {
  byPacemaker,
  frozen,
  hanging,
  noReplica,
  threeVoters,
  twoBackups,
} from '../../../../test/fakes/shared/states.ts';
import type { ReplicaComparer } from './replica-comparer.ts';

const erase = (database: DatabaseView, copies: Partial<ReplicaComparer> = stubStaleReplicas('node-1'), isNew = false) =>
  findGuardRefusal({ kind: 'erase', database, node: 'node-2', wasNeverMember: isNew }, copies);
const detached = (own: Partial<Replica>, primary: Partial<Replica> = {}, facts: Partial<DatabaseView> = {}) =>
  withReplicaOverrides(twoBackups(facts), { 'node-1': primary, 'node-2': { ...notReplicating, ...own } });

it.for<[string, DatabaseView]>([
  ['is not listed', activeBackup(['active'])],
  ['has no replica', detached(noReplica)],
  ['follows the primary', twoBackups()],
  ['was a backup when it last responded', detached(hanging)],
  ['has a manager, and the term of the primary', detached({ term: 2 }, { term: 2 }, byPacemaker)],
  ['has a manager without terms', detached({}, {}, byPacemaker)],
])('needs no comparison for a node that %s', async ([, database]) => {
  expect(await erase(database)).toBeNull();
});

it.for<[string, DatabaseView]>([
  ['does not replicate', detached({})],
  ['is a second primary', activeBackup(['active', 'active'], 1, byPacemaker)],
  ['was left in an earlier term', detached({ term: 2 }, { term: 3 }, byPacemaker)],
  ['is in the cluster of the primary', detached({ clusterId: 'a' }, { clusterId: 'a' })],
  ['is the only one with a cluster id', detached({ clusterId: 'a' })],
  ['reports no cluster id', detached({}, { clusterId: 'a' })],
])('compares a node that %s with the primary', async ([, database]) => {
  expect(await erase(database)).toContain('node-1 lacks rows of node-2. Save what you need from node-2 first.');
  expect(await erase(database, stubStaleReplicas())).toBeNull();
});

it.for<[string, DatabaseView]>([
  ['node-2 is in another cluster', detached({ clusterId: 'b' }, { clusterId: 'a' })],
  ['node-2 is in another cluster', withReplicaOverrides(threeVoters(), { 'node-2': { clusterId: 'b' } })],
  [
    'is split, so node-2 may have the most recent replica. Repair the cluster',
    activeBackup(['active', 'backup', 'active']),
  ],
  ['No other node is the active server', activeBackup(['backup', 'active'], 2)],
  ['node-2 is not running', detached({ ...frozen, leads: true })],
  ['node-2 does not respond', detached({ ...hanging, leads: null })],
  ['node-2 does not respond', detached({ ...hanging, asking: true, silentSince: 1 })],
  ['Bring node-2 back first.', activeBackup(['active', 'dead'])],
])('refuses whatever a comparison would say: %s', async ([why, database]) => {
  expect(await erase(database, stubStaleReplicas())).toContain(why);
});

it('expects no data on a new member, unless it has become a primary', async () => {
  const copies = { ...stubStaleReplicas('node-1'), findUnreplicatedData: stubDataLoss('has a table') };
  expect(await erase(detached({}), copies, true)).toBeNull();
  expect(await erase(twoBackups(), copies)).toContain('node-2 has a table');
  expect(await erase(activeBackup(['active', 'active']), copies, true)).toContain('rows of node-2. node-2 has a table');
});
