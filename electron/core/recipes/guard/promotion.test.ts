import { expect, it } from 'vitest';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import { stubDataLoss, findGuardRefusal, stubStaleReplicas } from '../../../../test/fakes/guard.ts';
import { notReplicating, withReplicaOverrides } from '../../../../test/fakes/shared/judged.ts';
import { activeBackup } from '../../../../test/fakes/shared/replicas.ts';
import { byPacemaker, hanging, syncFrom, twoBackups } from '../../../../test/fakes/shared/states.ts';
import type { GuardedChangeOfKind } from './changes.ts';
import type { ReplicaComparer } from './replica-comparer.ts';

const promote = (
  database: DatabaseView,
  copies: Partial<ReplicaComparer>,
  more: Partial<GuardedChangeOfKind<'promote'>> = {},
) => findGuardRefusal({ kind: 'promote', database, ...more }, copies);
const second = { candidate: 'node-2' };
const withSecond = (facts: Partial<Replica>) => withReplicaOverrides(twoBackups(), { 'node-2': facts });

it('only needs the named candidate to catch up with the primary', async () => {
  expect(await promote(withSecond(syncFrom('node-1', { behind: 3 })), stubStaleReplicas('node-3'), second)).toBeNull();
  expect(await promote(twoBackups(byPacemaker), stubStaleReplicas('node-2'), second)).toContain(
    'node-2 lacks rows of node-1. Repair the replication of node-2 first.',
  );
});

it.for<[string, Partial<Replica>]>([
  ['node-2 does not respond', hanging],
  ['node-2 does not replicate (no connection to node-1), so it would lack the writes that arrive', notReplicating],
  ['node-2 does not replicate (it is joining)', { kind: 'joining', role: null }],
])('refuses a candidate that has everything so far: %s', async ([why, facts]) => {
  expect(await promote(withSecond(facts), stubStaleReplicas(), second)).toContain(why);
  expect(await promote(withSecond(facts), stubStaleReplicas())).toContain('node-2 could be promoted, but does not');
});

it('only believes that a manager chooses a current replica if its recipe says so, and no fault comes first', async () => {
  const careful = twoBackups({ ...byPacemaker, promotesInSync: true });
  expect(await promote(twoBackups(byPacemaker), stubStaleReplicas('node-3'))).toContain(
    'or keep Pacemaker from promoting it',
  );
  expect(await promote(careful, stubStaleReplicas('node-3'))).toBeNull();
  expect(await promote(careful, stubStaleReplicas('node-3'), { followsOtherFaults: true })).toContain(
    'node-3 lacks rows',
  );
  expect(await promote(careful, stubStaleReplicas('node-2', 'node-3'))).toContain('node-2 lacks rows');
});

it('compares with the other backups if the primary is down or beyond a partition', async () => {
  const refusal = 'Data would be lost. node-2 lacks rows of node-3. Promote the node with the most recent replica.';
  expect(await promote(activeBackup(['dead', 'backup', 'backup', 'silent']), stubStaleReplicas('node-2'), second)).toBe(
    refusal,
  );
  expect(await promote(twoBackups(), stubStaleReplicas('node-2'), { ...second, exceptNodes: ['node-1'] })).toBe(
    refusal,
  );
  expect(
    await promote(twoBackups(), stubStaleReplicas('node-2'), { ...second, exceptNodes: ['node-1', 'node-3'] }),
  ).toBeNull();
});

it('counts what the primary does not replicate, unless it keeps its role', async () => {
  const copies = { ...stubStaleReplicas(), findUnreplicatedData: stubDataLoss('has a table') };
  expect(await promote(twoBackups(), copies, second)).toContain('node-1 has a table');
  expect(await promote(twoBackups(), copies, { candidate: 'node-1' })).toBeNull();
});

it.for([true, null])(
  'needs the old primary under a manager, which would erase its last writes; seen leading: %s',
  async (leads) => {
    const down = activeBackup(['dead', 'backup', 'backup', 'dead'], 1, byPacemaker);
    expect(
      await promote(
        withReplicaOverrides(down, { 'node-1': { leads }, 'node-4': { leads: null } }),
        stubStaleReplicas(),
      ),
    ).toMatch(/The active server .* node-2 or node-3 lacks\. Pacemaker erases them .* Bring node-1 back first/);
    expect(await promote(activeBackup(['silent', 'backup'], 1, byPacemaker), stubStaleReplicas(), second)).toBeNull();
  },
);
