import { expect, test } from 'vitest';
import { findFuzzyMatch, fuzzyScores } from './fuzzy.ts';

test.each([
  ['node-1', 'Kill node-1…', fuzzyScores.whole],
  ['node-1', 'Kill node-10…', fuzzyScores.start],
  ['ovn', 'Deploy MicroOVN', fuzzyScores.inside],
  ['dstry', 'Destroy a…', fuzzyScores.letters],
  ['node3', 'Show node-3', fuzzyScores.letters],
  ['dm', 'Deploy MicroOVN', fuzzyScores.letters],
  ['help', 'Use the light theme, Page', undefined],
  ['logs', 'Hide the layer Logical, Canvas', undefined],
])('%s in "%s"', (word, text, score) => expect(findFuzzyMatch(word, text)?.score).toBe(score));

test('returns the positions of the matched letters', () => {
  expect(findFuzzyMatch('dark', 'Use the dark theme')?.matchedIndices).toEqual([8, 9, 10, 11]);
  expect(findFuzzyMatch('thm', 'Use the dark theme')?.matchedIndices).toEqual([13, 14, 16]);
});
