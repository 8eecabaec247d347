import { expect, test } from 'vitest';
import { findFuzzyMatch, fuzzyScores } from './fuzzy.ts';

test.each([
  ['node-1', 'Kill node-1…', fuzzyScores.wholeWord],
  ['node-1', 'Kill node-10…', fuzzyScores.wordStart],
  ['ovn', 'Deploy MicroOVN', fuzzyScores.insideWord],
  ['dstry', 'Destroy a…', fuzzyScores.abbreviation],
  ['node3', 'Show node-3', fuzzyScores.abbreviation],
  ['dm', 'Deploy MicroOVN', fuzzyScores.abbreviation],
  ['help', 'Use the light theme, Page', undefined],
  ['logs', 'Hide the layer Logical, Canvas', undefined],
])('%s in "%s"', (word, text, score) => expect(findFuzzyMatch(word, text)?.score).toBe(score));

test('returns the positions of the matched letters', () => {
  expect(findFuzzyMatch('dark', 'Use the dark theme')?.matchedIndices).toEqual([8, 9, 10, 11]);
  expect(findFuzzyMatch('thm', 'Use the dark theme')?.matchedIndices).toEqual([13, 14, 16]);
});
