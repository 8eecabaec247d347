import { expect, it } from 'vitest';
import { findNearestNode } from './nearest.ts';

const places = new Map([
  ['a', { x: 0, y: 0 }],
  ['b', { x: 100, y: 0 }],
  ['c', { x: 200, y: 0 }],
  ['d', { x: 0, y: 80 }],
  ['e', { x: 100, y: 80 }],
]);

it('walks rows and columns', () => {
  expect(findNearestNode(places, 'a', 'right')).toBe('b');
  expect(findNearestNode(places, 'b', 'right')).toBe('c');
  expect(findNearestNode(places, 'c', 'left')).toBe('b');
  expect(findNearestNode(places, 'b', 'down')).toBe('e');
  expect(findNearestNode(places, 'e', 'up')).toBe('b');
});

it('moves diagonally if no node is straight ahead, and stops at the edge', () => {
  expect(findNearestNode(places, 'c', 'down')).toBe('e');
  expect(findNearestNode(places, 'a', 'left')).toBeNull();
  expect(findNearestNode(places, 'a', 'up')).toBeNull();
  expect(findNearestNode(places, 'gone', 'up')).toBeNull();
});
