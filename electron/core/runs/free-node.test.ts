import { expect, test } from 'vitest';
import type { FoundResources } from '../../engines/found-resources.ts';
import { chooseFreeNodeName } from './free-node.ts';

const found = (...names: readonly string[]): FoundResources =>
  ({ nodes: names.map((node) => ({ node })), networks: [], listingErrors: [] }) as unknown as FoundResources;

test('a new node gets the lowest free name, up to node-9', () => {
  expect(chooseFreeNodeName(found('node-1', 'node-3'), [])).toBe('node-2');
  const names = [1, 2, 3, 4, 5, 6, 7, 8, 9].map((number) => `node-${number}`);
  expect(() => chooseFreeNodeName(found(...names), [])).toThrow('at most 9 nodes');
});

test('no node can be added while a member without a container is not removed', () => {
  expect(() => chooseFreeNodeName(found('node-1', 'node-2'), ['node-3'])).toThrow(
    expect.objectContaining({
      message: 'node-3 is still a member of the cluster, but its container is gone.',
      fix: 'Remove node-3, then add a node.',
    }),
  );
});
