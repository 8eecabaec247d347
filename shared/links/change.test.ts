import { expect, it } from 'vitest';
import type { LabLink } from '../model/link.ts';
import { normaliseLinks, applyLinkFaults, applyPartition } from './change.ts';
import { listLinkFaults, combineLinkFaults, canReach } from './reach.ts';

const link = (more: Partial<LabLink> = {}): LabLink => ({
  from: 'a',
  to: 'b',
  delayMs: 0,
  loss: 0,
  network: 'mgmt',
  ...more,
});
const slow = link({ delayMs: 50 });
const cut = link({ loss: 100 });
const port = link({ loss: 100, port: 7 });
const timed = link({ loss: 100, until: 9 });

it.each([
  ['replaces that of the same port', [slow, port], [cut], [port, cut]],
  ['with an end leaves a lasting one', [slow, link({ loss: 5, until: 3 })], [timed], [slow, timed]],
  ['without an end also replaces one with an end', [slow, timed], [cut], [cut]],
  ['that is normal repairs all ports', [slow, port, timed], [link()], []],
  ['that is normal for one port repairs only that', [slow, port], [link({ port: 7 })], [slow]],
  ['leaves other directions and networks', [cut], [link({ from: 'b', to: 'a' }), link({ network: 'api' })], [cut]],
])('a fault %s', (_what, before, wanted, after) => {
  expect(applyLinkFaults(before, wanted)).toEqual(after);
});

it('a partition replaces the cuts of its networks, and no other fault', () => {
  const next = link({ loss: 100, to: 'c' });
  const others = [port, link({ loss: 100, network: 'api' }), link({ from: 'c', delayMs: 5 })];
  expect(applyPartition([cut, timed, ...others], [next])).toEqual([...others, next]);
  expect(applyPartition([cut, timed], [{ ...next, until: 20 }])).toEqual([cut, { ...next, until: 20 }]);
});

it('a packet suffers all faults that apply to it', () => {
  const links = [
    link({ delayMs: 50, loss: 50, rateKbit: 9 }),
    link({ delayMs: 5, loss: 50, port: 8, rateKbit: 3 }),
    port,
  ];
  expect(combineLinkFaults(listLinkFaults(links, 'a', 'b', { port: 8 }))).toEqual({
    delayMs: 55,
    jitterMs: 0,
    loss: 75,
    rateKbit: 3,
  });
  expect([
    canReach(links, 'a', 'b'),
    canReach(links, 'a', 'b', { port: 7 }),
    canReach(links, 'b', 'a', { port: 7 }),
  ]).toEqual([true, false, true]);
});

it('equal lists have equal JSON', () => {
  const one = [{ ...slow, port: 7, jitterMs: 1 }, cut];
  const other = [cut, { jitterMs: 1, port: 7, ...slow }];
  expect(JSON.stringify(normaliseLinks(one))).toBe(JSON.stringify(normaliseLinks(other)));
});
