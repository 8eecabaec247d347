import { expect, it } from 'vitest';
import { partitionFaults, buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../../test/fakes/shared/replicas.ts';
import type { LinkState } from '../../../shared/model/link.ts';
import { listReunions } from './guard-links.ts';

const manager = cluster(['up', 'up', 'up'], true, { id: 'corosync', ports: { peers: 5405 } });
const copies = activeBackup(['active', 'backup', 'backup'], 1, { promotedBy: 'Pacemaker' });
const inNetwork = (links: readonly LinkState[]) => links.map((link) => ({ ...link, network: 'mgmt' }));
const third = (fault: Partial<LinkState> = {}) => partitionFaults([3], [1, 2], fault);
const until = 5000;

it.each([
  ['a heal', third(), [], 'node-1, node-3'],
  ['a partition in place of another', third(), partitionFaults([1], [2, 3]), 'node-3'],
  ['a partition that keeps the earlier one', third(), [...third(), ...partitionFaults([1], [2])], ''],
  ['the end of a small delay', third({ loss: 0, delayMs: 20 }), [], ''],
  ['a lasting partition', [], third(), ''],
  ['a partition that ends by itself', [], third({ until }), 'node-3 after node-1 node-2'],
  ["such a cut of the manager's port", [], third({ until, port: 5405 }), 'node-3 after node-1 node-2'],
  ['such a cut of another port', [], third({ until, port: 22 }), ''],
  ['such a partition on top of a lasting one', third(), [...third(), ...third({ until })], ''],
])('knows which nodes a manager gets back by %s', (_, before, after, nodes) => {
  const changes = listReunions(buildViewWithLinkFaults([manager, copies], before), inNetwork(before), inNetwork(after));
  const words = changes.map(({ node, promotionCandidates }) =>
    promotionCandidates === undefined ? node : `${node} after ${promotionCandidates.join(' ')}`,
  );
  expect(words.join(', ')).toBe(nodes);
});
