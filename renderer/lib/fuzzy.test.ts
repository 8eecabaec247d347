import { expect, test } from 'vitest';
import { fuzzy, scores } from './fuzzy.ts';

test.each([
  ['node-1', 'Kill node-1…', scores.whole],
  ['node-1', 'Kill node-10…', scores.start],
  ['ovn', 'Deploy MicroOVN', scores.inside],
  ['dstry', 'Destroy a…', scores.letters],
  ['node3', 'Show node-3', scores.letters],
  ['dm', 'Deploy MicroOVN', scores.letters],
  ['help', 'Use the light theme, Page', undefined],
  ['logs', 'Hide the layer Logical, Canvas', undefined],
])('%s in "%s"', (word, text, score) => expect(fuzzy(word, text)?.score).toBe(score));

test('returns the positions of the matched letters', () => {
  expect(fuzzy('dark', 'Use the dark theme')?.at).toEqual([8, 9, 10, 11]);
  expect(fuzzy('thm', 'Use the dark theme')?.at).toEqual([13, 14, 16]);
});
