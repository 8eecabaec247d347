import { expect, it } from 'vitest';
import { activeBackup } from '../../../../test/fakes/shared/replicas.ts';
import { isWriteAtRisk, updateWritesAtRisk } from './ledger-checker.ts';

it.each([
  ['active', ['node-1', 'node-3'], false],
  ['dead', ['node-1', 'node-3'], true],
  ['dead', ['node-1', 'node-2', 'node-3'], false],
] as const)('with a primary that is %s, a write on %j is at risk: %s', (primary, on, expected) => {
  expect(isWriteAtRisk({ replicaNodes: new Set(on) }, activeBackup([primary, 'backup', 'backup']).replicas, [])).toBe(
    expected,
  );
});

it('ends the risk of a write that has reached all replicas, even in a round that missed one', () => {
  const writes = [
    ['node-1', 'node-2', 'node-3'],
    ['node-1', 'node-2'],
  ].map((on) => ({ replicaNodes: new Set(on), isAtRisk: true }));
  updateWritesAtRisk(writes, activeBackup(['active', 'backup', 'backup']).replicas, [], false);
  expect(writes.map(({ isAtRisk }) => isAtRisk)).toEqual([false, true]);
});
