import { expect, it } from 'vitest';
import type { ActionInfo } from '../../../shared/model/recipe.ts';
import { appliesToSettings } from '../../../shared/model/recipe.ts';
import { filterApplicableActions, groupMenuActions } from './choices.ts';

const action = (id: string, group: string): ActionInfo => ({
  id,
  title: id,
  help: '',
  group,
  on: 'lab',
  parameters: [],
});
const actions = [action('a', 'Members'), action('b', 'Instances'), action('c', 'Members')];

it('lists the actions of a group together, in the order of the recipe', () => {
  expect(groupMenuActions(actions).map(({ title, actions: own }) => [title, ...own.map(({ id }) => id)])).toEqual([
    ['Members', 'a', 'c'],
    ['Instances', 'b'],
  ]);
});

it('folds the largest groups until a menu has at most 8 lines', () => {
  const many = (sizes: Readonly<Record<string, number>>) =>
    groupMenuActions(
      Object.entries(sizes).flatMap(([group, size]) => Array.from({ length: size }, () => action('x', group))),
    );
  const folded = (sizes: Readonly<Record<string, number>>) =>
    many(sizes).flatMap((group) => (group.isSubmenu ? [group.title] : []));
  expect(folded({ Roles: 4, Members: 4 })).toEqual([]);
  expect(folded({ Roles: 4, Members: 5 })).toEqual(['Members']);
  expect(folded({ Roles: 3, Members: 3, Instances: 3 })).toEqual(['Instances']);
  expect(folded({ Settings: 4, Failures: 3, Storage: 5, Networks: 3, Instances: 4 })).toEqual([
    ...['Settings', 'Storage', 'Networks', 'Instances'],
  ]);
});

it('leaves out actions for labs with another setting', () => {
  const all = [...actions, { ...action('d', 'Members'), where: { setting: 'address', is: 'haproxy' } }];
  expect(filterApplicableActions(all, { address: 'vip' })).toEqual(actions);
  expect(filterApplicableActions(all, { address: 'haproxy' })).toEqual(all);
  expect(appliesToSettings({}, {})).toBe(true);
});
