import { expect, it } from 'vitest';
import { formatLinkFaults } from './link-lines.ts';

it('joins directions and networks only where their faults are equal', () => {
  const cut = (from: string, to: string, network: string) => ({ from, to, network, delayMs: 0, loss: 100 });
  const links = [
    ...['mgmt', 'underlay'].flatMap((network) => [cut('a', 'b', network), cut('b', 'a', network)]),
    cut('a', 'c', 'mgmt'),
    { ...cut('c', 'a', 'mgmt'), loss: 0, delayMs: 50, jitterMs: 10, rateKbit: 1500, port: 7, until: 28_500 },
  ];
  expect(formatLinkFaults(links, 1000)).toEqual([
    'link in mgmt and underlay, between a and b: everything lost',
    'link in mgmt, a to c: everything lost',
    'link in mgmt, c to a, port 7: 50 ± 10 ms later, at most 1.5 Mbit/s, for another 28 s',
  ]);
});
