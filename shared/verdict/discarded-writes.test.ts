import { expect, it } from 'vitest';
import { buildViewWithLinkFaults, partitionFaults } from '../../test/fakes/shared/linked.ts';
import { activeBackup } from '../../test/fakes/shared/replicas.ts';
import { describeDiscardedWrites } from './discarded-writes.ts';

const manual = activeBackup(['active', 'backup', 'backup']);
const managed = { ...manual, promotedBy: 'Pacemaker' };
const partitioned = (database: typeof manual) =>
  buildViewWithLinkFaults([database], partitionFaults([3], [1, 2])).databases;
const sentence = 'If node-3 was the active copy, Pacemaker discards the writes that only it has.';

it('names the replica that a heal brings back to a failover manager', () => {
  expect(describeDiscardedWrites(partitioned(managed), { do: 'heal' })).toBe(sentence);
  expect(describeDiscardedWrites(partitioned(managed), { do: 'heal', of: 'disks' })).toBeNull();
  expect(describeDiscardedWrites(partitioned(manual), { do: 'heal' })).toBeNull();
  expect(describeDiscardedWrites([managed], { do: 'heal' })).toBeNull();
});

it.each(['start', 'resume', 'reconnect'] as const)('names the node of a %s, unless it leads', (verb) => {
  expect(describeDiscardedWrites([managed], { do: verb, nodes: ['node-3'] })).toBe(sentence);
  expect(describeDiscardedWrites([managed], { do: verb, nodes: ['node-1'] })).toBeNull();
});
