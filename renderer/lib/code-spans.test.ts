import { expect, test } from 'vitest';
import { splitCodeSpans } from './code-spans.ts';

test('text in backticks is code', () => {
  expect(splitCodeSpans('Start it with `sudo x`.')).toEqual([
    { text: 'Start it with ', isCode: false },
    { text: 'sudo x', isCode: true },
    { text: '.', isCode: false },
  ]);
});

test('a single backtick stays as it is', () => {
  expect(splitCodeSpans('a ` b')).toEqual([{ text: 'a ` b', isCode: false }]);
});
