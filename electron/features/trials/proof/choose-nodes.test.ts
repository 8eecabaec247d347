import { expect, it } from 'vitest';
import type { LabView } from '../../../../shared/model/lab.ts';
import { chooseNodesToKill } from './choose-nodes.ts';

/** @param descriptions the zone and state of each node */
function choose(...descriptions: readonly string[]) {
  const nodes = descriptions
    .map((one) => one.split(' '))
    .map(([zone, state], index) => ({ name: `node-${index + 1}`, zone, state }));
  const view = { nodes, databases: [], warnings: [] } as unknown as LabView;
  return chooseNodesToKill(view, 'db', { requestedNames: [], nodesWithStoppedDaemon: [] });
}

it('tries each zone after its nodes, and leaves nodes alone that do not run', () => {
  expect(choose('east running', 'east paused', 'west running', 'north stopped')).toMatchObject({
    nodes: ['node-1', 'node-3', 'east', 'west'],
    zones: [
      { name: 'east', nodes: ['node-1'] },
      { name: 'west', nodes: ['node-3'] },
    ],
    skipped: [{ node: 'node-2' }, { node: 'node-4' }, { node: 'north', why: 'none of its nodes is running' }],
  });
});

it('skips a zone that has all nodes', () => {
  expect(choose('east running', 'east running').skipped).toEqual([
    { node: 'east', why: 'no other member is left to write from' },
  ]);
});
