import { expect, it } from 'vitest';
import { apart, between, linkedLab } from '../../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../../test/fakes/shared/replicas.ts';
import { bestLinked } from '../recipes/across-cuts.ts';
import { commandsStep, on } from '../recipes/commands.ts';
import { removalWithinCuts, withinCuts } from './refuse-cuts.ts';

const raft = [cluster(['up', 'up', 'up'])];
const copies = [activeBackup(['active', 'backup', 'backup'])];
const planOn = (...nodes: readonly string[]) => [
  commandsStep(
    'step',
    'A step',
    nodes.map((node) => [on(node, 'true')]),
  ),
];

it('refuses commands on both sides of a partition', () => {
  const view = linkedLab(copies, apart([1], [2, 3]));
  expect(withinCuts(view, planOn('node-2', 'node-3'), null)).toHaveLength(1);
  expect(() => withinCuts(view, planOn('node-2'), 'node-1')).toThrow('node-1 and node-2, which are on different sides');
});

it('lets an operator go through a bridge, and past the cut of one port', () => {
  for (const links of [between(1, 3), apart([1], [2, 3], { port: 6641 })])
    expect(withinCuts(linkedLab(copies, links), planOn('node-1', 'node-3'), null)).toHaveLength(1);
});

it('runs no command on a voter that is cut off from its leader, and prefers the best connected one', () => {
  const view = linkedLab(raft, between(1, 2));
  expect(() => withinCuts(view, planOn('node-2'), null)).toThrow('keep it from a quorum of OVN NB');
  expect(bestLinked(view, ['node-2', 'node-1', 'node-3'])).toEqual(['node-3', 'node-1', 'node-2']);
});

it('removes an isolated voter only by force', () => {
  const remove = (force: boolean) =>
    removalWithinCuts(linkedLab(raft, apart([3], [1, 2])), planOn('node-1'), { node: 'node-3', force });
  expect(() => remove(false)).toThrow(
    expect.objectContaining({ fix: expect.stringContaining('quorate member remove demo node-3 --force') }),
  );
  expect(remove(true)).toHaveLength(1);
});

it('does not remove the only voter that the others reach', () => {
  const view = linkedLab(raft, between(2, 3));
  expect(() => removalWithinCuts(view, [], { node: 'node-1', force: true })).toThrow('too few voters');
});
