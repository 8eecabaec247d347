import { expect, it } from 'vitest';
import { partitionFaults, linkFaultBetween, buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../../test/fakes/shared/replicas.ts';
import { sortByConnectivity } from '../recipes/across-cuts.ts';
import { commandsStep, nodeCommand } from '../recipes/commands.ts';
import { checkRemovalAgainstCuts, checkStepsAgainstCuts } from './refuse-cuts.ts';

const raft = [cluster(['up', 'up', 'up'])];
const copies = [activeBackup(['active', 'backup', 'backup'])];
const planOn = (...nodes: readonly string[]) => [
  commandsStep(
    'step',
    'A step',
    nodes.map((node) => [nodeCommand(node, 'true')]),
  ),
];

it('refuses commands on both sides of a partition', () => {
  const view = buildViewWithLinkFaults(copies, partitionFaults([1], [2, 3]));
  expect(checkStepsAgainstCuts(view, planOn('node-2', 'node-3'), null)).toHaveLength(1);
  expect(() => checkStepsAgainstCuts(view, planOn('node-2'), 'node-1')).toThrow(
    'node-1 and node-2, which are on different sides',
  );
});

it('lets an operator go through a bridge, and past the cut of one port', () => {
  for (const links of [linkFaultBetween(1, 3), partitionFaults([1], [2, 3], { port: 6641 })])
    expect(
      checkStepsAgainstCuts(buildViewWithLinkFaults(copies, links), planOn('node-1', 'node-3'), null),
    ).toHaveLength(1);
});

it('runs no command on a voter that is cut off from its leader, and prefers the best connected one', () => {
  const view = buildViewWithLinkFaults(raft, linkFaultBetween(1, 2));
  expect(() => checkStepsAgainstCuts(view, planOn('node-2'), null)).toThrow('keep it from a quorum of OVN NB');
  expect(sortByConnectivity(view, ['node-2', 'node-1', 'node-3'])).toEqual(['node-3', 'node-1', 'node-2']);
});

it('removes an isolated voter only by force', () => {
  const remove = (force: boolean) =>
    checkRemovalAgainstCuts(buildViewWithLinkFaults(raft, partitionFaults([3], [1, 2])), planOn('node-1'), {
      node: 'node-3',
      force,
    });
  expect(() => remove(false)).toThrow(
    expect.objectContaining({ fix: expect.stringContaining('quorate member remove demo node-3 --force') }),
  );
  expect(remove(true)).toHaveLength(1);
});

it('does not remove the only voter that the others reach', () => {
  const view = buildViewWithLinkFaults(raft, linkFaultBetween(2, 3));
  expect(() => checkRemovalAgainstCuts(view, [], { node: 'node-1', force: true })).toThrow('too few voters');
});
