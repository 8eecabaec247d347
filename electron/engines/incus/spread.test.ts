import { expect, it } from 'vitest';
import { chooseHost, type NodePlacement } from './spread.ts';

/** Hosts of `count` nodes that are created one after the other. */
function spread(count: number, hosts: readonly string[], others: readonly NodePlacement[] = []): readonly string[] {
  const placed = [...others];
  for (let made = 0; made < count; made++)
    placed.push({ lab: 'a', role: 'node', host: chooseHost(hosts, placed, { lab: 'a', role: 'node' }) ?? 'none' });
  return placed.slice(others.length).map(({ host }) => host);
}

it('gives no host a majority if there are three or more', () => {
  expect(spread(3, ['m1', 'm2', 'm3'])).toEqual(['m1', 'm2', 'm3']);
  expect(spread(5, ['m1', 'm2', 'm3'])).toEqual(['m1', 'm2', 'm3', 'm1', 'm2']);
  expect(spread(3, ['m1', 'm2'])).toEqual(['m1', 'm2', 'm1']);
});

it('prefers the host with the fewest other nodes, and does not count those as voters', () => {
  const balancer = { lab: 'a', role: 'balancer', host: 'm1' };
  expect(spread(3, ['m1', 'm2', 'm3'], [balancer])).toEqual(['m2', 'm3', 'm1']);
  expect(spread(1, ['m1', 'm2'], [{ lab: 'b', role: 'node', host: 'm1' }])).toEqual(['m2']);
  expect(spread(1, [])).toEqual(['none']);
});
