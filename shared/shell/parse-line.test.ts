import { expect, test } from 'vitest';
import { parseArguments, parseShellLine } from './parse-line.ts';

test('removes the quotes and escapes of a POSIX shell', () => {
  expect(parseArguments(String.raw`a  'b c'\''d' "e\"\$\n"f ''`)).toEqual(['a', "b c'd", String.raw`e"$\nf`, '']);
});

test('tells operators and substitutions from quoted text', () => {
  expect(parseShellLine(`a '&&' && b "c $(d 'e)')" >> f`)).toEqual([
    ['a'],
    ['&&'],
    '&&',
    ['b'],
    ['c ', { argv: ['d', 'e)'] }],
    '>>',
    ['f'],
  ]);
});

test.each(['a $b', 'a "$b"', 'a; b', 'a || b', 'a *', 'a ~', 'a 2> b', 'a `b`', 'a $(b | c)', 'a\nb', "a 'b", 'a\\b'])(
  'refuses %j, whose meaning it cannot keep',
  (line) => expect(parseShellLine(line)).toBeNull(),
);
