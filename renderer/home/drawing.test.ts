import { expect, test } from 'vitest';
import { drawLab, picture } from './drawing.ts';
import { replicationOf } from '../../test/fakes/shared/traits.ts';

const database = (id: string, protocol: 'ovsdb-raft' | 'ovsdb-sync') => ({
  id,
  title: id,
  short: id,
  ...replicationOf(protocol),
});

test('each database with elections has one leader, on different nodes, and all other nodes vote', () => {
  const drawing = drawLab({
    console: [],
    defaultNodes: 3,
    hasNetwork: true,
    databases: ['cluster', 'nb', 'sb'].map((id) => database(id, 'ovsdb-raft')),
  });
  const glyphs = drawing.boxes.map((box) => box.glyphs);
  expect(glyphs).toEqual([
    ['voter', 'leader', 'voter'],
    ['leader', 'voter', 'voter'],
    ['voter', 'voter', 'leader'],
  ]);
  expect(drawing.tunnels).toBe(true);
});

test('a database without elections is active on the first node, and no node votes', () => {
  const drawing = drawLab({ console: [], defaultNodes: 2, databases: [database('nb', 'ovsdb-sync')] });
  expect(drawing.boxes.map((box) => box.glyphs)).toEqual([['active'], ['standby']]);
  expect(drawing.tunnels).toBe(false);
  const databases = [database('nb', 'ovsdb-sync'), database('sb', 'ovsdb-sync')];
  expect(drawLab({ console: [], defaultNodes: 3, hasNetwork: true, databases }).tunnels).toBe(true);
  expect(drawLab({ console: [], defaultNodes: 3, hasNetwork: true, databases, tunnels: false }).tunnels).toBe(false);
});

test('a database without a leader has only voters', () => {
  const group = database('group', 'ovsdb-raft');
  const databases = [
    database('data', 'ovsdb-sync'),
    { ...group, traits: { ...group.traits, leaderless: true as const } },
  ];
  expect(drawLab({ console: [], defaultNodes: 2, databases }).boxes.map((box) => box.glyphs)).toEqual([
    ['active', 'voter'],
    ['standby', 'voter'],
  ]);
});

test('five nodes with three databases fit into the picture, and are centred', () => {
  const { boxes } = drawLab({
    console: [],
    defaultNodes: 5,
    databases: ['a', 'b', 'c'].map((id) => database(id, 'ovsdb-raft')),
  });
  const last = boxes.at(-1);
  expect(boxes[0]?.x).toBeGreaterThanOrEqual(15);
  expect((last?.x ?? 0) + (last?.width ?? 0) + (boxes[0]?.x ?? 0)).toBeCloseTo(picture.width, 5);
});
