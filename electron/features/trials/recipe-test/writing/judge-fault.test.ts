import { expect, test } from 'vitest';
import type { Writability } from '../../../../../shared/verdict/can-write.ts';
import { judgeFault, type FaultEvidence } from './judge-fault.ts';

const can: Writability = { can: true };
const cannot: Writability = { can: false, cause: 'no-quorum', why: '' };
const split: Writability = { can: false, cause: 'split', why: '' };
const rows = { stored: true, lacking: [], lost: 0 };

test.each<[string, Partial<FaultEvidence>, string]>([
  ['writes go on as promised', {}, 'passed'],
  ['they come back later than the recipe says', { writes: 'late' }, 'failed'],
  ['they stop, and the verdict then says that they work', { before: cannot, writes: 'stop' }, 'failed'],
  ['they stop, as the verdict has said', { before: cannot, now: cannot, writes: 'stop' }, 'passed'],
  ['they stop against the promise, which the verdict then admits', { now: cannot, writes: 'stop' }, 'failed'],
  ['they go on without a promise', { before: cannot }, 'warning'],
  ['they go on where that depends on the election', { before: { ...cannot, maybe: true } }, 'passed'],
  ['they go on, while the verdict stays red', { now: cannot }, 'warning'],
  ['they go on without the earlier ones, as feared', { before: cannot, rows: { ...rows, lost: 2 } }, 'passed'],
  ['a fault without a promise loses earlier ones', { before: null, rows: { ...rows, lost: 2 } }, 'warning'],
  ['a copy that is said to work does not get them', { rows: { ...rows, lacking: ['node-3'] } }, 'failed'],
  ['no node can list them', { rows: { ...rows, lost: null } }, 'failed'],
  ['one side of a split lacks them', { now: split, rows: { ...rows, lacking: ['node-1'], lost: null } }, 'passed'],
  ['both sides of a split get them', { now: split, rows: { ...rows, lost: null } }, 'warning'],
])('%s', (_title, evidence, result) => {
  expect(judgeFault({ before: can, now: can, writes: 'work', pause: 0, rows, ...evidence }).result).toBe(result);
});
