import { expect, it } from 'vitest';
import { buildViewWithLinkFaults, partitionFaults } from '../../../../test/fakes/shared/linked.ts';
import { cluster } from '../../../../test/fakes/shared/replicas.ts';
import { listVanishedMembers } from './causes.ts';

it('takes a member that is cut off from the leader for vanished, although it responds to Quorate', () => {
  const { databases } = buildViewWithLinkFaults([cluster(['up', 'up', 'up'])], partitionFaults([1, 2], [3]));
  expect(databases.map(listVanishedMembers)).toEqual([['node-3']]);
});
