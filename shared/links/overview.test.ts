import { expect, it } from 'vitest';
import { cutsOf, withFaults } from '../../test/e2e/lab/links.ts';
import { labView } from '../../test/e2e/lab/views.ts';
import type { LabView } from '../model/lab.ts';
import type { Partition } from '../model/link.ts';
import { buildLinkOverview, summariseLinkOverview } from './overview.ts';

const summary = (view: LabView) => summariseLinkOverview(buildLinkOverview(view));
const split = (nodes: number, partition: Partition) => {
  const view = labView({ nodes });
  return withFaults(view, cutsOf(view, partition));
};
const slow = { from: 'node-2', to: 'node-1', delayMs: 50, loss: 0 };
const back = { ...slow, from: 'node-1', to: 'node-2' };

it.each<[number, Partition, string]>([
  [3, { shape: 'isolate', node: 'node-2' }, 'Partition node-1, node-3 | node-2'],
  [9, { shape: 'groups', groups: [['node-1', 'node-2']] }, 'Partition node-1, node-2 | 7 nodes'],
  [4, { shape: 'groups', groups: [['node-1'], ['node-2'], ['node-3']] }, 'Partition into 4 sides'],
  [3, { shape: 'bridge', node: 'node-1' }, 'node-2 ↔ node-3: cut'],
  [5, { shape: 'bridge', node: 'node-3' }, 'Partition node-1, node-2 | node-4, node-5, bridged by node-3'],
  [5, { shape: 'ring' }, '5 links: cut'],
  [3, { shape: 'one-way', node: 'node-1' }, 'node-2, node-3 → node-1: cut'],
])('describes %i nodes with %j', (nodes, partition, words) => {
  expect(summary(split(nodes, partition))).toBe(words);
});

it('joins the directions and networks of a fault only if they are alike', () => {
  const of = (...links: Parameters<typeof withFaults>[1]) => summary(withFaults(labView({ nodes: 3 }), links));
  expect(of()).toBe('');
  expect(of(slow)).toBe('node-2 → node-1: 50 ms');
  expect(of(slow, back)).toBe('node-1 ↔ node-2: 50 ms');
  expect(of(slow, { ...back, delayMs: 5 })).toBe('2 bad links');
  expect(of(slow, { ...back, network: 'mgmt' })).toBe('2 bad links');
  expect(of({ ...slow, jitterMs: 10, loss: 5, rateKbit: 1500, port: 6643, network: 'mgmt' })).toBe(
    'node-2 → node-1: 50 ± 10 ms, 5 % loss, 1.5 Mbit/s on port 6643 in Management',
  );
});

it('keeps what the sides do not explain, and has no sides for the cuts of one port', () => {
  const view = labView({ nodes: 3 });
  const cuts = cutsOf(view, { shape: 'isolate', node: 'node-3' });
  expect(summary(withFaults(view, [...cuts, slow]))).toBe('Partition node-1, node-2 | node-3, and 1 more bad link');
  const having = (more: object) =>
    summary(
      withFaults(
        view,
        cuts.map((cut) => ({ ...cut, ...more })),
      ),
    );
  expect(having({ port: 6643 })).toBe('2 links: cut on port 6643');
  expect(having({ network: 'underlay' })).toBe('Partition node-1, node-2 | node-3 in Underlay');
});
