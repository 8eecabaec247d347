import { expect, test } from 'vitest';
import { findCauseLine } from './cause-line.ts';
import { containsPattern } from './matches.ts';

test.each([
  ['a plain error', 'connecting\nno route to host\n\n', 'no route to host'],
  [
    'Go',
    'starting\npanic: tocommit(9) is out of range\n\ngoroutine 1 [running]:\nmain.(*raft).step(0xc0, {0x1})\n\t/src/raft.go:12 +0x1d\n',
    'panic: tocommit(9) is out of range',
  ],
  ['Python', 'Traceback (most recent call last):\n  File "x.py", line 1\nOSError: no space', 'OSError: no space'],
  [
    'Java',
    'Exception in thread "main" A: a\n\tat a.b(C.java:1)\nCaused by: B: b\n\tat d.e(F.java:2)',
    'Caused by: B: b',
  ],
  ['psql', 'ERROR:  no table x\nLINE 1: TABLE x\n              ^\n', 'ERROR:  no table x'],
  ['a refused psql', 'FATAL:  wrong\npassword retrieved from file "/root/.pgpass"\n', 'FATAL:  wrong'],
  ['an indented last line', 'usage:\n  x --help', 'x --help'],
  ['no output', '\n', ''],
])('the cause in %s', (_what, output, cause) => expect(findCauseLine(output)).toBe(cause));

test('a pattern is text, apart from *', () => {
  expect(containsPattern('requested WAL segment 0001 has already been removed', 'WAL segment * removed')).toBe(true);
  expect(containsPattern('removed: WAL segment 1', 'WAL segment * removed')).toBe(false);
  expect([containsPattern('a.c', 'a.c'), containsPattern('abc', 'a.c'), containsPattern('a', 'a*a')]).toEqual([
    true,
    false,
    false,
  ]);
});
