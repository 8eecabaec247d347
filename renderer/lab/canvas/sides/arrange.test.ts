import { expect, test } from 'vitest';
import { getCentredRect, isOverlapping } from '../faults/rects.ts';
import { chooseNodeForm } from '../form.ts';
import { layoutPartition } from './arrange.ts';

const names = (count: number) => Array.from({ length: count }, (_, at) => `node-${at + 1}`);
const screen = { width: 1050, height: 600 };

test.each([
  [3, 'card'],
  [5, 'card'],
  [9, 'small'],
  [50, 'tile'],
])('%i nodes stand in the frames of their sides, as a %s each, and none covers another', (count, form) => {
  const groups = [names(count).filter((_, at) => at % 2 === 0), names(count).filter((_, at) => at % 2 === 1)];
  const layout = layoutPartition({ kind: 'sides', groups, bridgeNodes: [] }, screen);
  if (layout === null) throw new Error('It has to fit.');
  expect([layout.baseForm, chooseNodeForm(layout.spacePerNode, 1)]).toEqual([form, form]);
  const rectOf = (node: string) => getCentredRect(layout.positions.get(node) ?? { x: -1, y: -1 }, layout.nodeSize);
  const inside = layout.zones?.map(({ left, right, bottom, footerHeight }) =>
    names(count).filter(
      (node) => rectOf(node).left > left && rectOf(node).right < right && rectOf(node).bottom < bottom - footerHeight,
    ),
  );
  expect(inside).toEqual(groups);
  expect(names(count).filter((a) => names(count).some((b) => a !== b && isOverlapping(rectOf(a), rectOf(b))))).toEqual(
    [],
  );
});

test('a bridge stands between its sides', () => {
  const layout = layoutPartition({ kind: 'sides', groups: [['a'], ['b']], bridgeNodes: ['bridge'] }, screen);
  const fromLeft = [...(layout?.positions ?? [])].sort(([, one], [, other]) => one.x - other.x);
  expect(fromLeft.map(([name]) => name)).toEqual(['a', 'bridge', 'b']);
});

test.each([4, 5, 9, 50])('a ring of %i fits the screen', (count) => {
  const places = [
    ...(layoutPartition({ kind: 'ring', members: names(count), bridgeNodes: [] }, screen)?.positions.values() ?? []),
  ];
  expect(places.filter(({ x, y }) => x > 0 && x < screen.width && y > 0 && y < screen.height)).toHaveLength(count);
});

test('there is no layout for more sides than fit', () => {
  expect(
    layoutPartition({ kind: 'sides', groups: names(9).map((name) => [name]), bridgeNodes: [] }, screen),
  ).toBeNull();
});
