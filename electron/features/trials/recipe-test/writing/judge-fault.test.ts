import { expect, test } from 'vitest';
import type { Writability } from '../../../../../shared/verdict/can-write.ts';
import { judgeFault, type FaultEvidence, type RowsAfterFault } from './judge-fault.ts';

const can: Writability = { canWrite: true };
const cannot: Writability = { canWrite: false, cause: 'no-quorum', why: '' };
const split: Writability = { canWrite: false, cause: 'split', why: '' };
const rows = { isLastWriteStored: true, nodesMissingWrite: [], lostCount: 0 };

test.each<[string, Partial<FaultEvidence>, string]>([
  ['writes go on as promised', {}, 'passed'],
  ['they come back later than the recipe says', { writeOutcome: 'late' }, 'failed'],
  ['they stop, and the verdict then says that they work', { prediction: cannot, writeOutcome: 'stop' }, 'failed'],
  ['they stop, as the verdict has said', { prediction: cannot, currentClaim: cannot, writeOutcome: 'stop' }, 'passed'],
  [
    'they stop against the promise, which the verdict then admits',
    { currentClaim: cannot, writeOutcome: 'stop' },
    'failed',
  ],
  ['they go on without a promise', { prediction: cannot }, 'warning'],
  ['they go on where that depends on the election', { prediction: { ...cannot, isUncertain: true } }, 'passed'],
  ['they go on, while the verdict stays red', { currentClaim: cannot }, 'warning'],
  ['they go on without the earlier ones, as feared', { prediction: cannot, rows: { ...rows, lostCount: 2 } }, 'passed'],
  ['a fault without a promise loses earlier ones', { prediction: null, rows: { ...rows, lostCount: 2 } }, 'warning'],
  ['a copy that is said to work does not get them', { rows: { ...rows, nodesMissingWrite: ['node-3'] } }, 'failed'],
  ['no node can list them', { rows: { ...rows, lostCount: null } }, 'failed'],
  [
    'one side of a split lacks them',
    { currentClaim: split, rows: { ...rows, nodesMissingWrite: ['node-1'], lostCount: null } },
    'passed',
  ],
  ['both sides of a split get them', { currentClaim: split, rows: { ...rows, lostCount: null } }, 'warning'],
])('%s', (_title, evidence, result) => {
  expect(
    judgeFault({ prediction: can, currentClaim: can, writeOutcome: 'work', pauseSeconds: 0, rows, ...evidence }).result,
  ).toBe(result);
});

test.each<[Partial<RowsAfterFault>, string | undefined]>([
  [{ lostCount: 1 }, 'lost-write'],
  [{ isLastWriteStored: false }, 'lost-write'],
  [{ lostCount: null }, undefined],
  [{ nodesMissingWrite: ['node-3'] }, undefined],
])('fails for the rows %o with the violation %s', (found, expected) => {
  const evidence = { prediction: can, currentClaim: can, writeOutcome: 'work', pauseSeconds: 0 } as const;
  const { result, violation } = judgeFault({ ...evidence, rows: { ...rows, ...found } });
  expect([result, violation]).toEqual(['failed', expected]);
});
