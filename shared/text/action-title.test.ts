import { expect, test } from 'vitest';
import { flowTitle, menuTitle } from './action-title.ts';

test('names the node in the title of a flow', () => {
  const evacuate = { title: 'Evacuate NODE' };
  expect([flowTitle(evacuate, 'node-2'), flowTitle(evacuate, null)]).toEqual(['Evacuate node-2', 'Evacuate a node']);
  const list = { title: 'List the instances' };
  expect([flowTitle(list, 'node-2'), flowTitle(list, null)]).toEqual([
    'List the instances on node-2',
    'List the instances',
  ]);
});

test('does not repeat the node in its own menu', () => {
  expect(menuTitle({ title: 'Evacuate NODE' }, 'node-2')).toBe('Evacuate node-2');
  expect(menuTitle({ title: 'List the instances' }, 'node-2')).toBe('List the instances');
});
