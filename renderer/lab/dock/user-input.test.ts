import { expect, it } from 'vitest';
import { isWebLink } from '../../lib/open-link.ts';
import { isUserInput } from './user-input.ts';

it('distinguishes typed text from automatic responses of the terminal', () => {
  expect(
    ['ls -l\r', '\x03', '\x1b[A', '\x1b[3~', '\x1b[200~pasted\x1b[201~', '\x1b', '\x1bb', '\x1bOP'].map(isUserInput),
  ).toEqual(Array(8).fill(true));
  expect(
    [
      '\x1b[?1;2c',
      '\x1b[>0;276;0c',
      '\x1b[12;40R',
      '\x1b[0n',
      '\x1b[I',
      '\x1b[O',
      '\x1b[<0;3;4M',
      '\x1bP1$r0m\x1b\\',
      '\x1b]11;rgb:00/00/00\x07',
    ].map(isUserInput),
  ).toEqual(Array(9).fill(false));
});

it('opens web links only', () => {
  expect(
    ['https://docs.ovn.org/', 'http://127.0.0.1', 'javascript:alert(1)', 'file:///etc/passwd', 'x'].map(isWebLink),
  ).toEqual([true, true, false, false, false]);
});
