import { expect, test } from 'vitest';
import { arrangeNodes } from './arrange/arrange.ts';
import { applyCustomPositions } from './layout.ts';

const listNodes = (count: number) => Array.from({ length: count }, (_, index) => `node-${index + 1}`);
const screen = { width: 1440, height: 560 };

test.each([
  [0, 'card', [0]],
  [1, 'card', [1]],
  [2, 'card', [2]],
  [3, 'card', [1, 2]],
  [5, 'card', [3, 2]],
  [9, 'small', [5, 4]],
  [50, 'tile', [9, 9, 9, 9, 9, 5]],
])('%i nodes have the form %s, in rows of %j', (count, form, rowLengths) => {
  const { baseForm, rowCentresY, positions } = arrangeNodes({ nodes: listNodes(count) }, screen);
  const countNodes = (rowY: number) => [...positions.values()].filter(({ y }) => y === rowY).length;
  expect([baseForm, rowCentresY.map(countNodes)]).toEqual([form, rowLengths]);
});

test('a bridge stands between its sides', () => {
  const partition = { kind: 'sides', groups: [['a'], ['b']], bridgeNodes: ['bridge'] } as const;
  const { positions } = arrangeNodes({ nodes: ['a', 'b', 'bridge'], partition }, screen);
  expect([...positions].sort(([, a], [, b]) => a.x - b.x).map(([name]) => name)).toEqual(['a', 'bridge', 'b']);
});

test.each([4, 5, 9, 50])('a ring of %i fits the screen', (count) => {
  const nodes = listNodes(count);
  const { shape, positions } = arrangeNodes(
    { nodes, partition: { kind: 'ring', members: nodes, bridgeNodes: [] } },
    { width: 1050, height: 600 },
  );
  const visible = [...positions.values()].filter(({ x, y }) => x > 0 && x < 1050 && y > 0 && y < 600);
  expect([shape, visible.length]).toEqual(['ring', count]);
});

test('frames are given up if they do not fit, and no screen is too small for the nodes', () => {
  const nodes = listNodes(9);
  const partition = { kind: 'sides', groups: nodes.map((node) => [node]), bridgeNodes: [] } as const;
  expect(arrangeNodes({ nodes, partition }, screen)).toEqual(arrangeNodes({ nodes }, screen));
  expect(arrangeNodes({ nodes: listNodes(200) }, { width: 100, height: 38 }).positions.size).toBe(200);
});

test('keeps the positions of moved nodes and forgets nodes that are gone', () => {
  const layout = arrangeNodes({ nodes: listNodes(2) }, screen);
  const places = applyCustomPositions(layout, { 'node-2': { x: 16, y: 320 }, 'node-9': { x: 0, y: 0 } });
  expect([...places.values()]).toEqual([layout.positions.get('node-1'), { x: 16, y: 320 }]);
});
