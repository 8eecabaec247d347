import { expect, test } from 'vitest';
import type { EntityView } from '../../../shared/model/lab.ts';
import { countKinds, detailOf, entitiesHeight, entityDrawing, entityNamesOrCounts, sorted } from './entities.ts';
import { layoutNodes } from './layout.ts';

const thing = (kind: string, name: string, nodes: readonly number[], facts: Partial<EntityView> = {}): EntityView => ({
  kind,
  name,
  state: 'Created',
  pending: false,
  on: nodes.map((node) => ({ node: `node-${String(node)}`, state: null })),
  facts: [],
  ...facts,
});
const pool = thing('storage pool', 'local', [1, 2, 3]);
const data = thing('storage pool', 'data', [1], { state: 'Pending', pending: true });
const c1 = thing('instance', 'c1', [2], { state: 'Running' });

test('local objects are shown below their node; pending ones, then shared ones, below all nodes', () => {
  const volumes = [1, 2].map((node) => thing('volume', 'web', [node]));
  const { own, shared } = sorted([pool, data, c1, ...volumes], 3);
  expect(own.map(({ name }) => name)).toEqual(['c1', 'web', 'web']);
  expect(shared.map(({ name }) => name)).toEqual(['data', 'local']);
});

test('with many nodes, local objects are grouped into one bar per kind', () => {
  const c2 = thing('instance', 'c2', [5], { state: 'Stopped' });
  const { own, shared } = sorted([pool, data, c1, c2, thing('volume', 'web', [1])], 5);
  expect(own).toEqual([]);
  expect(shared.map((one) => [one.name, detailOf(one, 5)])).toEqual([
    ['data', 'storage pool · Pending · node-1'],
    ['2 instances', 'c1 Running on node-2, c2 Stopped on node-5'],
    ['web', 'volume · Created · node-1'],
    ['local', 'storage pool · Created · node-1, node-2 and node-3'],
  ]);
});

test('a bar has a dot under each node that holds it, and each node a line to its lowest bar', () => {
  const names = ['node-1', 'node-2', 'node-3'];
  const layout = layoutNodes(names, { width: 1400, height: 600 }, 100);
  const drawing = entityDrawing(layout, layout.places, [pool, data, c1], 3);
  expect(drawing.bars.map(({ name, dots }) => [name, dots.map(({ node }) => node)])).toEqual([
    ['data', ['node-1']],
    ['local', names],
  ]);
  expect(drawing.lines).toHaveLength(3);
  expect(drawing.pills.map(({ name, state, node }) => [name, state, node])).toEqual([['c1', 'Running', 'node-2']]);
  expect(drawing.height).toBe(entitiesHeight([pool, data, c1], 3, 3));
});

test('a bar of several objects has one dot for each node, however many of them it holds', () => {
  const names = [1, 2, 3, 4, 5].map((node) => `node-${String(node)}`);
  const layout = layoutNodes(names, { width: 1400, height: 600 }, 100);
  const instances = [2, 2, 5].map((node, index) => thing('instance', `c${String(index)}`, [node]));
  const [bar] = entityDrawing(layout, layout.places, instances, 3).bars;
  expect(bar?.dots.map(({ node }) => node)).toEqual(['node-2', 'node-5']);
});

test('objects that do not fit below a node are listed by name, or counted by kind if there are many', () => {
  expect(countKinds([c1, c1, thing('volume', 'web', [2])])).toBe('2 instances, 1 volume');
  expect(entityNamesOrCounts([c1, thing('volume', 'web', [2])])).toBe('c1, web');
  expect(entityNamesOrCounts(Array<EntityView>(9).fill(c1))).toBe('9 instances');
});

test('shows which nodes have an object, and its state on each if the states differ', () => {
  expect(detailOf(pool, 3)).toBe('storage pool · Created · all 3 nodes');
  expect(detailOf(data, 3)).toBe('storage pool · Pending · node-1');
  const half = {
    ...pool,
    on: [
      { node: 'node-1', state: 'Created' },
      { node: 'node-2', state: 'Errored' },
    ],
  };
  expect(detailOf(half, 3)).toBe('storage pool · Created · node-1 Created, node-2 Errored');
});

test('failed objects come first and are never grouped', () => {
  const bad = thing('instance', 'c9', [5], { state: 'Error' });
  const broken = thing('storage pool', 'fast', [1, 2], {
    on: [
      { node: 'node-1', state: 'Created' },
      { node: 'node-2', state: 'Errored' },
    ],
  });
  const c2 = thing('instance', 'c2', [3], { state: 'Stopped' });
  const { shared } = sorted([pool, data, c1, c2, bad, broken], 5);
  expect(shared.map(({ name }) => name)).toEqual(['c9', 'fast', 'data', '2 instances', 'local']);
  const layout = layoutNodes(['node-1', 'node-2', 'node-5'], { width: 1400, height: 600 }, 100);
  const drawing = entityDrawing(layout, layout.places, [pool, bad, broken], 3);
  expect(drawing.bars.map(({ name, failed }) => [name, failed])).toEqual([
    ['fast', true],
    ['local', false],
  ]);
  expect(drawing.pills.map(({ name, failed }) => [name, failed])).toEqual([['c9', true]]);
});
