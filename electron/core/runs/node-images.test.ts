import { expect, it } from 'vitest';
import type { FoundNode } from '../../engines/found-resources.ts';
import { chooseNewNodeImage, listNodesWithImage } from './node-images.ts';

const usual = { folder: 'lxd', tag: 'quorate/lxd:1' };
const next = { folder: 'lxd-next', tag: 'quorate/lxd-next:2' };
const nodes = ['node-1', 'node-2'].map((node) => ({ node, name: `a-${node}` }) as FoundNode);

it('finds the nodes with the next version by their image, even if the image was rebuilt since', () => {
  const images = [
    { tag: 'quorate/lxd:1', usedBy: ['a-node-1', 'b-node-1'] },
    { tag: 'quorate/lxd-next:1', usedBy: ['a-node-2', 'b-node-2'] },
  ];
  expect(listNodesWithImage(nodes, images, next)).toEqual(['node-2']);
  expect(listNodesWithImage(nodes, images, usual)).toEqual(['node-1']);
});

it('gives a new node the version of the others, and refuses it if they have different versions', () => {
  const image = (upgraded: readonly string[], later: typeof next | null = next) =>
    chooseNewNodeImage(nodes, { defaultImage: usual, upgradeImage: later, upgradedNodes: upgraded });
  expect(image([])).toBe(usual);
  expect(image([], null)).toBe(usual);
  expect(image(['node-1', 'node-2'])).toBe(next);
  expect(() => image(['node-2'])).toThrow('node-1 still has the older version');
});
