import { expect, it } from 'vitest';
import { syncFrom } from '../../test/fakes/shared/states.ts';
import type { ReplicaSync } from '../model/replica.ts';
import { formatReplicationLag } from './role-phrases.ts';

it.for<[Partial<ReplicaSync>, string | null]>([
  [{ behind: null }, null],
  [{ behind: 1 }, '1 row'],
  [{ behind: 2 }, '2 rows'],
  [{ lag: null }, null],
  [{ lag: { bytes: 0, seconds: 5 } }, '0 bytes'],
  [{ lag: { bytes: 1, seconds: null } }, '1 byte'],
  [{ lag: { bytes: 16_000, seconds: 0.31 } }, '16 kB, 0.3 s'],
  [{ lag: { bytes: 1000, seconds: 10 } }, '1 kB, 10 s'],
  [{ lag: { bytes: 20e6, seconds: null } }, '20 MB'],
])('a backup with %j is behind by %s', ([facts, words]) => {
  expect(formatReplicationLag(syncFrom('node-1', facts).sync)).toBe(words);
});
