import { expect, it } from 'vitest';
import { findWindowsNameProblem } from './windows-names.ts';

it.each([
  ['12:30.log', 'it contains the character :'],
  ['..\\up', 'it contains the character \\'],
  ['why?', 'it contains the character ?'],
  ['two\nlines', 'it contains a control character'],
  ['dot.', 'it ends with a dot or a space'],
  ['.. ', 'it ends with a dot or a space'],
  ['NUL', 'it is reserved for a device'],
  ['aux.tar.gz', 'it is reserved for a device'],
  ['Com¹ .txt', 'it is reserved for a device'],
  ['console', null],
  ['com10', null],
  ['.hidden', null],
  ['Größe 1.txt', null],
])('judges the name %j', (name, problem) => {
  expect(findWindowsNameProblem(Buffer.from(name))).toBe(problem);
});

it('refuses a name that is not UTF-8', () => {
  expect(findWindowsNameProblem(Buffer.of(0xff))).toBe('it is not UTF-8');
});
