import { expect, it } from 'vitest';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { findGuardRefusal } from '../../../../test/fakes/guard.ts';
import { withReplicaOverrides } from '../../../../test/fakes/shared/judged.ts';
import { activeBackup } from '../../../../test/fakes/shared/replicas.ts';
import { noReplica, syncFrom } from '../../../../test/fakes/shared/states.ts';

const start = (database: DatabaseView) =>
  findGuardRefusal(
    { kind: 'start', database, node: 'node-1' },
    { explainEmptyStart: async (_, __, node) => `${node} is empty` },
  );

it('names only the backups that would copy an empty primary', async () => {
  const database = withReplicaOverrides(activeBackup(['dead', 'backup', 'silent', 'active']), {
    'node-4': syncFrom('node-1'),
  });
  expect(await start(database)).toContain('so node-2 would lose all rows. Promote a backup instead.');
});

it('protects the memory of a server that hangs', async () => {
  expect(await start(activeBackup(['dead', 'silent', 'stopped']))).toContain('Bring node-2 back first.');
});

it.for<[string, DatabaseView]>([
  ['another node is the primary', activeBackup(['dead', 'silent', 'active'])],
  ['a backup names another primary', activeBackup(['dead', 'silent', 'backup'], 2)],
  [
    'it starts as a backup',
    withReplicaOverrides(activeBackup(['dead', 'silent']), { 'node-1': { startsLeading: false } }),
  ],
  ['no other node has a replica', withReplicaOverrides(activeBackup(['dead', 'silent']), { 'node-2': noReplica })],
])('starts an empty server if %s', async ([, database]) => {
  expect(await start(database)).toBeNull();
});

it('does not mind that a manager has given up the node itself, or a primary that is away', async () => {
  const givenUp = async () => 'it counts as down';
  for (const conditions of [
    ['active', 'backup'],
    ['silent', 'cut'],
    ['silent', 'dead'],
  ] as const)
    expect(
      await findGuardRefusal(
        { kind: 'start', database: activeBackup(conditions), node: 'node-1' },
        { explainPendingFailover: givenUp },
      ),
    ).toBeNull();
});
