import { expect, it } from 'vitest';
import { buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';
import { listTroubledNodes } from './troubled-nodes.ts';

it('keeps a place for the leader when more nodes are suspect than are looked at', () => {
  const suspects = [2, 3, 4, 5, 6, 7, 8].map((number) => `node-${number}`);
  const warnings = suspects.map((node) => ({ code: 'replica/crashing', node, message: 'It crashes.' }) as const);
  const view = buildViewWithLinkFaults([cluster(Array.from({ length: 9 }, () => 'up'))], [], { warnings });
  expect(listTroubledNodes(view)).toEqual([...suspects.slice(0, 5), 'node-1']);
});
