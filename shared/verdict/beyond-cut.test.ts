import { expect, it } from 'vitest';
import { partitionFaults, linkFaultBetween, buildViewWithLinkFaults } from '../../test/fakes/shared/linked.ts';
import { threeVoters, withNodes } from '../../test/fakes/shared/states.ts';
import { listNodesBeyondCut } from './beyond-cut.ts';

it('lets an operator log in through another member, if that runs and is connected', () => {
  const bridged = buildViewWithLinkFaults([threeVoters()], linkFaultBetween(1, 3));
  expect(listNodesBeyondCut(bridged, 'node-1')).toEqual([]);
  for (const facts of [{ state: 'paused' }, { cut: true }, { auxiliary: 'balancer' }] as const)
    expect(listNodesBeyondCut(withNodes(bridged, { 'node-2': facts }), 'node-1')).toEqual(['node-3']);
});

it('does not count the cut of one port', () => {
  expect(
    listNodesBeyondCut(
      buildViewWithLinkFaults([threeVoters()], partitionFaults([1], [2, 3], { port: 6643 })),
      'node-1',
    ),
  ).toEqual([]);
});
