import { expect, it } from 'vitest';
import { OutputBacklog } from './backlog.ts';

function backlog(...pieces: readonly string[]): OutputBacklog {
  const made = new OutputBacklog();
  for (const piece of pieces) made.push(Buffer.from(piece));
  return made;
}
function rest(of: OutputBacklog): readonly string[] {
  const pieces: string[] = [];
  for (let piece = of.takeOldest(); piece; piece = of.takeOldest()) pieces.push(Buffer.from(piece).toString());
  return pieces;
}

it('returns everything in order, in pieces of limited length', () => {
  const long = 'x'.repeat(100_000);
  const one = backlog('a', long);
  expect(one.bytes).toBe(100_001);
  const pieces = rest(one);
  expect([pieces.join(''), one.bytes]).toEqual([`a${long}`, 0]);
  expect(Math.max(...pieces.map((piece) => piece.length))).toBeLessThanOrEqual(32 * 1024);
});

it('drops the oldest text only if enough lines follow', () => {
  const one = backlog('1\r\n2\r\n', '3\r\n', '4\r\n5\r\n', 'prompt');
  one.dropScrolledOut(3);
  expect(rest(one)).toEqual(['3\r\n', '4\r\n5\r\n', 'prompt']);
  const few = backlog('1\r\n', '2\r\n', '3');
  few.dropScrolledOut(2);
  expect(rest(few)).toHaveLength(3);
});

it.each([
  ['a mode', '\x1b[?25l\n'],
  ['a cursor movement', '\x1b[5A\n'],
  ['another character set', '\x0e\n'],
  ['an 8-bit control character', '\u009b31m\n'],
])('keeps %s and everything after it', (_what, piece) => {
  const one = backlog('text\n', piece, 'text\n', 'a\nb\nc\n');
  one.dropScrolledOut(3);
  expect(rest(one)).toEqual([piece, 'text\n', 'a\nb\nc\n']);
});

it('treats text in any language, tabs and bells as plain text', () => {
  const one = backlog('größer 日本\t\x07\r\n', 'a\nb\n');
  one.dropScrolledOut(2);
  expect(rest(one)).toEqual(['a\nb\n']);
});

it('keeps the colours of dropped text, beginning with the last reset', () => {
  const one = backlog('\x1b[1;31mred\n', 'still red\x1b[4m\n', 'a\nb\nc\n');
  one.dropScrolledOut(3);
  expect(rest(one)).toEqual(['\x1b[1;31m\x1b[4m', 'a\nb\nc\n']);
  const back = backlog('\x1b[31mred\n', 'plain\x1b[0m and \x1b[32mgreen\n', 'a\nb\nc\n');
  back.dropScrolledOut(3);
  expect([back.bytes, ...rest(back)]).toEqual([15, '\x1b[0m\x1b[32m', 'a\nb\nc\n']);
});

it('keeps text that sets many colours without a reset', () => {
  const one = backlog('\x1b[31mx\n'.repeat(200), '\x1b[31mx\n'.repeat(200), 'a\nb\n');
  one.dropScrolledOut(2);
  expect(rest(one)).toHaveLength(3);
});

it('does not split a colour sequence that arrived in two parts', () => {
  const one = backlog('1\n2\x1b[3', '1mred\x1b[0m\n', 'a\nb\n');
  expect(one.bytes).toBe(20);
  one.dropScrolledOut(2);
  expect(rest(one)).toEqual(['\x1b[0m', 'a\nb\n']);
});
