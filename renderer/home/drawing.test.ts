import { expect, test } from 'vitest';
import { activeBackup, cluster } from '../../test/fakes/shared/replicas.ts';
import { layOutClusterDrawing, getLabGlyphs, getRecipeGlyphs } from './drawing.ts';

const voters = (count: number) => Array.from({ length: count }, () => ['voter'] as const);

test('three nodes form a triangle', () => {
  expect(layOutClusterDrawing(voters(3), 0, 6).nodes.map(({ x, y }) => [x, y])).toEqual([
    [10, 0],
    [0, 20],
    [20, 20],
  ]);
});

test.each([1, 2, 5, 9, 50])('%i nodes each have a place of their own inside the drawing', (count) => {
  const { nodes, nodeSize, width, height } = layOutClusterDrawing(voters(count), 4, 6);
  expect(new Set(nodes.map(({ x, y }) => `${x} ${y}`)).size).toBe(count);
  expect(Math.max(...nodes.map(({ x }) => x + nodeSize.width))).toBe(width);
  expect(Math.max(...nodes.map(({ y }) => y + nodeSize.height))).toBe(height);
});

test('a recipe is drawn with the roles of the database that clients write to', () => {
  const databases = [
    { ...cluster(['up']), id: 'members' },
    { ...activeBackup(['active']), id: 'data' },
  ];
  expect(getRecipeGlyphs({ databases, defaultNodes: 2 })).toEqual([['leader'], ['voter']]);
  expect(getRecipeGlyphs({ databases, defaultNodes: 2, drills: { database: 'data' } })).toEqual([
    ['active'],
    ['standby'],
  ]);
});

test('a lab is drawn with the roles that were observed', () => {
  const nodes = [{ name: 'node-1' }, { name: 'node-2' }, { name: 'balancer' }];
  expect(getLabGlyphs(nodes, [activeBackup(['backup', 'active'])])).toEqual([['standby'], ['active'], ['none']]);
  expect(getLabGlyphs(nodes, [])).toEqual([[], [], []]);
});
