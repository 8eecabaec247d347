import fc from 'fast-check';
import { expect, it } from 'vitest';
import { diffLines } from './difference.ts';

it('shows changed lines with two lines around them', () => {
  const difference = diffLines([...'abcdefghijkl'].join('\n'), [...'aBcdefghijxkl'].join('\n'));
  expect(difference.join('|')).toBe('@ line 1| a|-b|+B| c| d|@ line 9| i| j|+x| k| l');
});

it('hides no change: the old text and the difference make the new one', () => {
  const lines = fc.array(fc.constantFrom('a', 'b', 'c', ''), { minLength: 1, maxLength: 30 });
  fc.assert(
    fc.property(lines, lines, (before, after) => {
      const patched: string[] = [...before];
      let at = 0;
      for (const line of diffLines(before.join('\n'), after.join('\n'))) {
        if (line.startsWith('@')) at = Number(line.slice('@ line '.length)) - 1;
        else if (line.startsWith('-')) patched.splice(at, 1);
        else if (line.startsWith('+')) patched.splice(at++, 0, line.slice(1));
        else at++;
      }
      expect(patched).toEqual(after);
    }),
  );
});
