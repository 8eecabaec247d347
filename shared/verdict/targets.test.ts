import { expect, it } from 'vitest';
import { listDirectionsBetween } from '../links/directions.ts';
import { planPartition } from '../links/partition.ts';
import type { Partition } from '../model/link.ts';
import { expandZones, listTargetNodes, resolveTargets } from './targets.ts';

const labWith = (...zones: readonly string[]) => ({
  name: 'a',
  databases: [],
  nodes: zones.map((zone, index) => ({ name: `node-${index + 1}`, zone })),
});
const lab = labWith('east', 'west', 'east', 'north');
const abbreviate = (links: readonly { from: string; to: string }[]) =>
  links
    .map(({ from, to }) => `${from}${to}`.replaceAll('node-', ''))
    .toSorted()
    .join(' ');

it('resolves zones and nodes in the order of the arguments', () => {
  expect(resolveTargets(lab, ['node-4', 'east', 'node-2']).map(listTargetNodes)).toEqual([
    ['node-4'],
    ['node-1', 'node-3'],
    ['node-2'],
  ]);
});

it.each([
  ['rack_a', 'Rack_A'],
  ['RACK-A', 'Rack_A'],
  ['racka', 'Rack_A'],
  ['Node_2', 'node-2'],
  ['rack-c', undefined],
])('for the unknown target %s, suggests %s', (word, suggestion) => {
  const start = suggestion === undefined ? 'It has' : `Did you mean ${suggestion}\\? It has`;
  expect(() => resolveTargets(labWith('Rack_A', 'rack-b'), [word])).toThrow(
    expect.objectContaining({ fix: expect.stringMatching(`^${start}`) }),
  );
});

it('prefers a node or role to a zone that was given its name by hand', () => {
  expect(expandZones(labWith('node-2', 'leader'), ['node-2', 'leader'])).toEqual(['node-2', 'leader']);
});

it.each<[Partition, string]>([
  [{ shape: 'groups', groups: [['east', 'north']] }, '12 21 23 24 32 42'],
  [{ shape: 'isolate', node: 'east' }, '12 14 21 23 32 34 41 43'],
  [{ shape: 'one-way', node: 'east' }, '21 23 41 43'],
  [{ shape: 'bridge', node: 'east' }, '24 42'],
])('takes a zone in the partition %j', (partition, cuts) => {
  expect(abbreviate(planPartition(lab, partition).links)).toBe(cuts);
});

it('refuses a node on one side whose zone is on another', () => {
  expect(() => planPartition(lab, { shape: 'groups', groups: [['east'], ['node-3']] })).toThrow(
    'node-3 is named twice',
  );
});

it('lists each link within a zone once', () => {
  const east = expandZones(lab, ['east']);
  expect(abbreviate(listDirectionsBetween(east, east, /* isOneWay */ false))).toBe('13 31');
});
