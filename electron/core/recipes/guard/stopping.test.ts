import { expect, it } from 'vitest';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { findGuardRefusal, stubStaleReplicas } from '../../../../test/fakes/guard.ts';
import { withReplicaOverrides } from '../../../../test/fakes/shared/judged.ts';
import { activeBackup } from '../../../../test/fakes/shared/replicas.ts';
import { byPacemaker, hanging, noReplica, twoBackups } from '../../../../test/fakes/shared/states.ts';

const stop = (database: DatabaseView, nodes: readonly string[], copies = stubStaleReplicas()) =>
  findGuardRefusal(
    { kind: 'stop', database, nodes },
    { ...copies, explainEmptyStart: async (_, __, node) => `${node} keeps its writes in memory` },
  );

it('needs one backup with all writes where a person promotes', async () => {
  expect(await stop(twoBackups(), ['node-1'], stubStaleReplicas('node-2'))).toBeNull();
  expect(await stop(twoBackups(), ['node-1'], stubStaleReplicas('node-2', 'node-3'))).toContain(
    'node-2 lacks rows of node-1. Let it store them on disk first. Or repair the replication.',
  );
});

it.for([hanging, noReplica])('does not count on a node whose replica is $kind', async (facts) => {
  expect(await stop(withReplicaOverrides(twoBackups(), { 'node-3': facts }), ['node-1', 'node-2'])).toContain(
    'they end with it',
  );
});

it('stops a backup that hangs beside one that responds, and servers that have ended already', async () => {
  expect(await stop(activeBackup(['dead', 'silent', 'backup']), ['node-2'])).toBeNull();
  expect(await stop(activeBackup(['dead', 'stopped']), ['node-1', 'node-2'])).toBeNull();
});

it.for<Partial<DatabaseView>>([{}, byPacemaker, { ...byPacemaker, promotesInSync: true }])(
  'only counts the backups that stay, with %o',
  async (facts) => {
    expect(await stop(twoBackups(facts), ['node-1', 'node-2'], stubStaleReplicas('node-3'))).toContain(
      'node-3 lacks rows',
    );
    expect(await stop(twoBackups(facts), ['node-1', 'node-2'])).toBeNull();
  },
);
