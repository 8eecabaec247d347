import { expect, it } from 'vitest';
import type { FlowInfo } from '../../../shared/model/recipe.ts';
import { flowsWith, groupsOf, isFor } from './choices.ts';

const flow = (id: string, group: string): FlowInfo => ({
  id,
  title: id,
  help: '',
  group,
  on: 'lab',
  parameters: [],
});
const flows = [flow('a', 'Members'), flow('b', 'Instances'), flow('c', 'Members')];

it('lists the flows of a group together, in the order of the recipe', () => {
  expect(groupsOf(flows).map(({ title, flows: own }) => [title, ...own.map(({ id }) => id)])).toEqual([
    ['Members', 'a', 'c'],
    ['Instances', 'b'],
  ]);
});

it('folds the largest groups until a menu has at most 8 lines', () => {
  const many = (sizes: Readonly<Record<string, number>>) =>
    groupsOf(Object.entries(sizes).flatMap(([group, size]) => Array.from({ length: size }, () => flow('x', group))));
  const folded = (sizes: Readonly<Record<string, number>>) =>
    many(sizes).flatMap((group) => (group.folded ? [group.title] : []));
  expect(folded({ Roles: 4, Members: 4 })).toEqual([]);
  expect(folded({ Roles: 4, Members: 5 })).toEqual(['Members']);
  expect(folded({ Roles: 3, Members: 3, Instances: 3 })).toEqual(['Instances']);
  expect(folded({ Settings: 4, Failures: 3, Storage: 5, Networks: 3, Instances: 4 })).toEqual([
    ...['Settings', 'Storage', 'Networks', 'Instances'],
  ]);
});

it('leaves out flows for labs with another setting', () => {
  const all = [...flows, { ...flow('d', 'Members'), where: { setting: 'address', is: 'haproxy' } }];
  expect(flowsWith(all, { address: 'vip' })).toEqual(flows);
  expect(flowsWith(all, { address: 'haproxy' })).toEqual(all);
  expect(isFor({}, {})).toBe(true);
});
