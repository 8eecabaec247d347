import { expect, test } from 'vitest';
import { buildVerdictInput } from '../../test/fakes/shared/judged.ts';
import { valkeyWithSentinel } from '../../test/fakes/shared/sentinel.ts';
import { computeVerdict } from './verdict.ts';

const judge = (...args: Parameters<typeof valkeyWithSentinel>) =>
  computeVerdict(buildVerdictInput(valkeyWithSentinel(...args)), 0);

test('the headline promises a promotion only while the failover manager has its quorum', () => {
  expect(judge(['backup', 'backup', 'dead'], 3).detail).toBe('No writes · promotion by Sentinel');
  expect(judge(['dead', 'backup', 'dead'], 3).detail).toBe('No writes · no promotion until Sentinel has a quorum');
});

test('so does the cell of a database that still has its primary', () => {
  const [valkey] = valkeyWithSentinel(['active', 'backup', 'backup'], 1);
  const [, sentinel] = valkeyWithSentinel(['active', 'dead', 'dead'], 1);
  const [cell] = computeVerdict(buildVerdictInput([valkey, sentinel]), 0).databaseCells;
  expect(cell?.statusText).toBe('1 primary, 2 replicas · no failover');
});
