import { expect, test } from 'vitest';
import { formatList } from './sentences.ts';

test('names are joined as in a sentence', () => {
  expect([[], ['a'], ['a', 'b'], ['a', 'b', 'c']].map((names) => formatList(names))).toEqual([
    '',
    'a',
    'a and b',
    'a, b and c',
  ]);
  expect(formatList(['a', 'b', 'c'], 'or')).toBe('a, b or c');
});
