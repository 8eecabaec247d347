import { expect, it } from 'vitest';
import type { Engines } from '../../engines/engine.ts';
import { SubnetChoice } from './subnet-choice.ts';

it('gives different subnets to labs that choose at the same time', async () => {
  const networks = { listSubnets: () => Promise.resolve([]) } as unknown as Engines['networks'];
  const snapshots = { list: () => Promise.resolve([]) };
  const choice = new SubnetChoice({ networks, snapshots });
  const chosen = await Promise.all(['a', 'b', 'c'].map((lab) => choice.chooseAndReserve(lab, ['mgmt', 'data'], [])));
  expect(new Set(chosen.flatMap((subnets) => Object.values(subnets))).size).toBe(6);
});
