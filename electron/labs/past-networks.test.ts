import { expect, test } from 'vitest';
import type { LogicalNetwork } from '../../shared/network/network.ts';
import { PastNetworks } from './past-networks.ts';

const source = { answers: true, node: 'node-1', socket: '' };
const network = (name: string): LogicalNetwork => ({
  switches: [{ id: name, name, subnets: [], ports: [], acls: [], loadBalancers: [] }],
  routers: [],
  portGroups: [],
  addressSets: [],
  acls: [],
  loadBalancers: [],
  northbound: source,
  southbound: source,
});
const namesAt = (past: PastNetworks, ...moments: number[]) =>
  moments.map((at) => past.at(at)?.switches[0]?.name ?? null);

test('has the network of each moment, and none for a time without observation', () => {
  const past = new PastNetworks();
  past.keep(network('a'), 10);
  past.keep(network('b'), 20);
  past.keep(null, 30);
  expect(namesAt(past, 5, 10, 25, 35)).toEqual([null, 'a', 'b', null]);
});

test('drops the oldest networks at its limit, and counts an unchanged one once', () => {
  const past = new PastNetworks(4);
  const same = network('a');
  for (const at of [10, 11, 12]) past.keep(same, at);
  past.keep(network('b'), 20);
  expect(namesAt(past, 10, 20)).toEqual(['a', 'b']);
  past.keep(network('c'), 30);
  expect(namesAt(past, 10, 20, 30)).toEqual([null, 'b', 'c']);
});
