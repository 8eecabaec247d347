import { expect, it } from 'vitest';
import { linkFaultBetween, buildViewWithLinkFaults } from '../../test/fakes/shared/linked.ts';
import { threeVoters } from '../../test/fakes/shared/states.ts';
import type { LinkState } from '../model/link.ts';
import { KnownLinks } from './known-links.ts';

it.for<[Partial<LinkState>, milliseconds: number]>([
  [{ delayMs: 100, jitterMs: 20 }, 240],
  [{ loss: 10 }, 300],
  [{ rateKbit: 128 }, 500],
  [{ loss: 100, delayMs: 100 }, 0],
])('a link with %o slows a request down by %i ms', ([fault, milliseconds]) => {
  const links = new KnownLinks(buildViewWithLinkFaults([threeVoters()], linkFaultBetween(1, 2, { loss: 0, ...fault })));
  expect([links.worstDelayMs, links.isSlow('node-1', 'node-2'), links.isSlow('node-1', 'node-3')]).toEqual([
    milliseconds,
    milliseconds > 0,
    false,
  ]);
});
