import { expect, it } from 'vitest';
import { LabError } from '../../../../shared/errors.ts';
import { operator, staleOn } from '../../../../test/fakes/guard.ts';
import { twoBackups } from '../../../../test/fakes/shared/states.ts';
import type { Digest } from './copies.ts';
import { besidesTestRows, digestIfReadable, hasOnlyTestRows } from './own-data.ts';

const pair = { database: twoBackups(), source: 'node-1', keeper: 'node-2' };

/** Null stands for a replica that cannot be read. */
const digests =
  (source: string | null, keeper: string | null): Digest =>
  async (_, node) =>
    (node === pair.source ? source : keeper) ?? Promise.reject(new LabError('command/failed', 'No connection.'));

it.for([
  { own: 'a', other: 'a', before: null, expected: true },
  { own: 'a', other: 'b', before: 'a', expected: true },
  { own: 'a', other: 'b', before: 'b', expected: false },
  { own: 'a', other: null, before: null, expected: false },
  { own: null, other: null, before: null, expected: null },
])(
  '$own beside $other, and $before before the fault, has only test rows: $expected',
  async ({ own, other, before, expected }) => {
    expect(await hasOnlyTestRows(digests(own, other), operator, pair, before)).toBe(expected);
  },
);

it.for([new LabError('cancelled', 'Cancelled.'), new TypeError('A bug.')])('does not swallow %s', async (error) => {
  await expect(digestIfReadable(() => Promise.reject(error), operator, 'node-1')).rejects.toBe(error);
});

it('gives up test rows, unless the next write of another client could be lost with them', async () => {
  const lacks = (digest: Digest, canHold: boolean) =>
    besidesTestRows(staleOn('node-2'), digest, 'old', canHold).lacks(operator, pair);
  expect(await lacks(digests('old', 'old'), false)).toBeNull();
  expect(await lacks(digests('old', 'new'), true)).toBeNull();
  expect(await lacks(digests('old', 'new'), false)).toContain('Other clients may be writing');
  expect(await lacks(digests('new', 'old'), true)).toBe('node-2 lacks rows of node-1');
  expect(await lacks(digests(null, 'old'), true)).toBe('node-2 lacks rows of node-1');
});
