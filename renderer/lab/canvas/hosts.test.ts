import { expect, it } from 'vitest';
import type { NodeCardModel } from './card.ts';
import { sortNodesByHost, buildHostFrames } from './hosts.ts';
import { layoutNodes } from './layout.ts';

const cards = (hosts: readonly string[], away = '') =>
  new Map(
    hosts.map((host, index) => {
      const name = `node-${String(index + 1)}`;
      return [name, { name, host, state: host === away ? 'unknown' : 'running' } as NodeCardModel];
    }),
  );

it('puts nodes of the same host next to each other, with one frame around them', () => {
  const lab = cards(['m1', 'm2', 'm1'], 'm2');
  expect(sortNodesByHost(lab)).toEqual(['node-1', 'node-3', 'node-2']);
  const { positions, pitch } = layoutNodes(sortNodesByHost(lab), { width: 1400, height: 600 });
  const frames = buildHostFrames(lab, positions, { width: 320, height: 112 }, pitch);
  expect(frames.map(({ host, width, areAllNodesUnreachable }) => [host, width, areAllNodesUnreachable])).toEqual([
    ['m1', pitch.width + 320 + 14, false],
    ['m2', 320 + 14, true],
  ]);
});

it('has several frames for a host whose nodes are apart', () => {
  const lab = cards(['m1', 'm1', 'm1']);
  const { positions, pitch } = layoutNodes(sortNodesByHost(lab), { width: 1400, height: 600 });
  const moved = new Map([...positions, ['node-3', { x: 0, y: 400 }]]);
  expect(buildHostFrames(lab, moved, { width: 320, height: 112 }, pitch).map(({ id }) => id)).toEqual([
    'node-1',
    'node-3',
  ]);
});

it('draws nothing if all nodes are on one machine', () => {
  const lab = cards(['', '']);
  expect(sortNodesByHost(lab)).toEqual(['node-1', 'node-2']);
  expect(
    buildHostFrames(lab, new Map([['node-1', { x: 0, y: 0 }]]), { width: 1, height: 1 }, { width: 1, height: 1 }),
  ).toEqual([]);
});
