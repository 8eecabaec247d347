import { expect, it } from 'vitest';
import { buildViewWithLinkFaults } from '../../../../../test/fakes/shared/linked.ts';
import { cluster } from '../../../../../test/fakes/shared/replicas.ts';
import { NodeExitTracker } from '../../node-exit-tracker.ts';
import { findEndingNodesExcuse } from './ending-nodes.ts';
import { applyExcuse } from './excuse.ts';

it('holds back the warnings about a node that is being killed, until it has evidently survived', () => {
  const tracker = new NodeExitTracker();
  const plain = buildViewWithLinkFaults([cluster(['up', 'up', 'up'])], []);
  const warnings = ['node-1', 'node-2'].map((node) => ({ code: 'replica/stopped', message: '', node }) as const);
  const listAt = (at: number) => {
    const view = { ...plain, warnings, at };
    const excuse = findEndingNodesExcuse(view, tracker);
    return (excuse === null ? view : applyExcuse(view, excuse)).warnings.map(({ node }) => node);
  };
  expect(listAt(0)).toEqual(['node-1', 'node-2']);
  tracker.expectExit(plain.nodes[0]?.id ?? '', 0);
  expect([listAt(4000), listAt(16_000)]).toEqual([['node-2'], ['node-1', 'node-2']]);
});
