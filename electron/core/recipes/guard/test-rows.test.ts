import { expect, it } from 'vitest';
import { LabError } from '../../../../shared/errors.ts';
import { unusedOperator, stubStaleReplicas } from '../../../../test/fakes/guard.ts';
import { twoBackups } from '../../../../test/fakes/shared/states.ts';
import type { ReplicaDigester } from './replica-comparer.ts';
import { ignoringTestRows, tryReadDigest, hasOnlyTestRows } from './test-rows.ts';

const pair = { database: twoBackups(), source: 'node-1', survivor: 'node-2' };

/** Null stands for a replica that cannot be read. */
const digests =
  (source: string | null, survivor: string | null): ReplicaDigester =>
  async (_, node) =>
    (node === pair.source ? source : survivor) ?? Promise.reject(new LabError('command/failed', 'No connection.'));

it.for([
  { own: 'a', other: 'a', before: null, expected: true },
  { own: 'a', other: 'b', before: 'a', expected: true },
  { own: 'a', other: 'b', before: 'b', expected: false },
  { own: 'a', other: null, before: null, expected: false },
  { own: null, other: null, before: null, expected: null },
])(
  '$own beside $other, and $before before the fault, has only test rows: $expected',
  async ({ own, other, before, expected }) => {
    expect(await hasOnlyTestRows(digests(own, other), unusedOperator, pair, before)).toBe(expected);
  },
);

it.for([new LabError('cancelled', 'Cancelled.'), new TypeError('A bug.')])('does not swallow %s', async (error) => {
  await expect(tryReadDigest(() => Promise.reject(error), unusedOperator, 'node-1')).rejects.toBe(error);
});

it('gives up test rows, unless the old primary stays writable', async () => {
  const lacks = (digest: ReplicaDigester, canHold: boolean) =>
    ignoringTestRows(stubStaleReplicas('node-2'), digest, 'old', canHold).findMissingWrites(unusedOperator, pair);
  expect(await lacks(digests('old', 'old'), false)).toContain('cannot be held back');
  expect(await lacks(digests('old', 'new'), true)).toBeNull();
  expect(await lacks(digests('old', 'new'), false)).toContain('cannot be held back');
  expect(await lacks(digests('new', 'old'), true)).toBe('node-2 lacks rows of node-1');
  expect(await lacks(digests(null, 'old'), true)).toBe('node-2 lacks rows of node-1');
});
