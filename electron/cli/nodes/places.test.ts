import { describe, expect, it } from 'vitest';
import { parseCopyPaths } from './copy.ts';

describe('the paths of cp', () => {
  it.each([
    ['a.txt', 'node-1:/tmp', { direction: 'in', node: 'node-1', nodePath: '/tmp', localPath: 'a.txt' }],
    ['node-2:a:b', './c:d', { direction: 'out', node: 'node-2', nodePath: 'a:b', localPath: './c:d' }],
    ['c:\\a', 'node-1:.', { direction: 'in', node: 'node-1', nodePath: '.', localPath: 'c:\\a' }],
  ])('%s to %s', (from, to, copy) => expect(parseCopyPaths(from, to)).toEqual(copy));

  it.each([
    ['a', 'b', 'Exactly one'],
    ['node-1:a', 'node-2:b', 'Exactly one'],
    ['a', 'node-1:', 'is empty'],
  ])('%s to %s is refused', (from, to, message) => expect(() => parseCopyPaths(from, to)).toThrow(message));
});
