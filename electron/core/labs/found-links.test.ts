import { expect, it } from 'vitest';
import type { LinkState } from '../../../shared/model/link.ts';
import { KnownLinks, noLinks } from '../../../shared/verdict/known-links.ts';
import { getLinkTimeoutFactor } from './found-links.ts';

const linked = (fault: Partial<LinkState>) =>
  new KnownLinks({
    nodes: ['a', 'b'].map((name) => ({ name, state: 'running', cut: false, addresses: [{ network: 'lab-mgmt' }] })),
    networks: [{ name: 'lab-mgmt', role: 'mgmt', links: [{ from: 'a', to: 'b', delayMs: 0, loss: 0, ...fault }] }],
  });

it('gives more time on slow links, by the weight of the client, and at most ten times as much', () => {
  const factors = (weight?: number) =>
    [25, 200, 5000].map((delayMs) => getLinkTimeoutFactor(linked({ delayMs }), weight));
  expect(factors()).toEqual([1, 2, 10]);
  expect(factors(5)).toEqual([2, 5, 10]);
});

it('gives no more time without faults, or for a link that is cut', () => {
  expect([getLinkTimeoutFactor(noLinks, 5), getLinkTimeoutFactor(linked({ delayMs: 200, loss: 100 }), 5)]).toEqual([
    1, 1,
  ]);
});
