import { expect, test } from 'vitest';
import type { Writability } from '../../../../../shared/verdict/can-write.ts';
import { judgeFault, type FaultEvidence } from './judge-fault.ts';

const can: Writability = { can: true };
const cannot: Writability = { can: false, cause: 'no-quorum', why: '' };
const split: Writability = { can: false, cause: 'split', why: '' };
const rows = { isStored: true, nodesMissingWrite: [], lost: 0 };

test.each<[string, Partial<FaultEvidence>, string]>([
  ['writes go on as promised', {}, 'passed'],
  ['they come back later than the recipe says', { writes: 'late' }, 'failed'],
  ['they stop, and the verdict then says that they work', { prediction: cannot, writes: 'stop' }, 'failed'],
  ['they stop, as the verdict has said', { prediction: cannot, currentClaim: cannot, writes: 'stop' }, 'passed'],
  ['they stop against the promise, which the verdict then admits', { currentClaim: cannot, writes: 'stop' }, 'failed'],
  ['they go on without a promise', { prediction: cannot }, 'warning'],
  ['they go on where that depends on the election', { prediction: { ...cannot, maybe: true } }, 'passed'],
  ['they go on, while the verdict stays red', { currentClaim: cannot }, 'warning'],
  ['they go on without the earlier ones, as feared', { prediction: cannot, rows: { ...rows, lost: 2 } }, 'passed'],
  ['a fault without a promise loses earlier ones', { prediction: null, rows: { ...rows, lost: 2 } }, 'warning'],
  ['a copy that is said to work does not get them', { rows: { ...rows, nodesMissingWrite: ['node-3'] } }, 'failed'],
  ['no node can list them', { rows: { ...rows, lost: null } }, 'failed'],
  [
    'one side of a split lacks them',
    { currentClaim: split, rows: { ...rows, nodesMissingWrite: ['node-1'], lost: null } },
    'passed',
  ],
  ['both sides of a split get them', { currentClaim: split, rows: { ...rows, lost: null } }, 'warning'],
])('%s', (_title, evidence, result) => {
  expect(judgeFault({ prediction: can, currentClaim: can, writes: 'work', pause: 0, rows, ...evidence }).result).toBe(
    result,
  );
});
