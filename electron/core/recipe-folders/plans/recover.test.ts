import { expect, it } from 'vitest';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Operator } from '../../steps/step.ts';
import { createLogComparer } from './recover.ts';

const database = { id: 'etcd', short: 'etcd', replicas: [{ node: 'node-1', index: 7 }] } as unknown as DatabaseView;

/** Compares the survivor node-1 with node-2, which has no log folder. */
function compare(survivorFiles: readonly string[] | null) {
  const operator = { readFolder: () => Promise.resolve(null), listFolder: () => Promise.resolve(survivorFiles) };
  const comparer = createLogComparer('etcd', { folder: '/wal', lastWrite: 'true' });
  return comparer.findMissingWrites(operator as unknown as Operator, {
    database,
    source: 'node-2',
    survivor: 'node-1',
  });
}

it('finds no writes on a lost node whose log is gone', async () => {
  expect(await compare(['0.wal'])).toBeNull();
});

it('does not take logs that were moved elsewhere for empty', async () => {
  expect(await compare(null)).toContain('since the logs are not in /wal');
});
