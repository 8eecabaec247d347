import { expect, test } from 'vitest';
import { formatActionTitleWithNode, formatActionMenuTitle } from './action-title.ts';

test('names the node in the title of an action', () => {
  const evacuate = { title: 'Evacuate NODE' };
  expect([formatActionTitleWithNode(evacuate, 'node-2'), formatActionTitleWithNode(evacuate, null)]).toEqual([
    'Evacuate node-2',
    'Evacuate a node',
  ]);
  const list = { title: 'List the instances' };
  expect([formatActionTitleWithNode(list, 'node-2'), formatActionTitleWithNode(list, null)]).toEqual([
    'List the instances on node-2',
    'List the instances',
  ]);
});

test('does not repeat the node in its own menu', () => {
  expect(formatActionMenuTitle({ title: 'Evacuate NODE' }, 'node-2')).toBe('Evacuate node-2');
  expect(formatActionMenuTitle({ title: 'List the instances' }, 'node-2')).toBe('List the instances');
});
