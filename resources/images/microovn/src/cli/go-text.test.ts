import { expect, test } from 'vitest';
import { formatGoLogPrefix, goQuote, goQuoteRune, formatGoTime, formatRfc3339 } from './go-text.ts';

test('goQuote only escapes characters that cannot be printed', () => {
  expect(['bogus', 'a"b\\c', 'tab\there\n', 'ü界', '\x00\x7f', '\u200b', '\u{e0001}'].map(goQuote)).toEqual([
    '"bogus"',
    '"a\\"b\\\\c"',
    '"tab\\there\\n"',
    '"ü界"',
    '"\\x00\\x7f"',
    '"\\u200b"',
    '"\\U000e0001"',
  ]);
});

test('goQuoteRune uses single quotes', () => {
  expect(['x', "'", '"', '\t'].map(goQuoteRune)).toEqual(["'x'", "'\\''", "'\"'", "'\\t'"]);
});

test('formats times like Go', () => {
  const time = Date.UTC(2036, 5, 22, 13, 37, 19);
  expect([formatGoTime(time), formatGoTime(null)]).toEqual([
    '2036-06-22 13:37:19 +0000 UTC',
    '0001-01-01 00:00:00 +0000 UTC',
  ]);
  expect([formatRfc3339(time), formatRfc3339(time + 120), formatRfc3339(time + 7), formatRfc3339(null)]).toEqual([
    '2036-06-22T13:37:19Z',
    '2036-06-22T13:37:19.12Z',
    '2036-06-22T13:37:19.007Z',
    '0001-01-01T00:00:00Z',
  ]);
  expect(formatGoLogPrefix(new Date(2026, 0, 2, 3, 4, 5))).toBe('2026/01/02 03:04:05 ');
});
