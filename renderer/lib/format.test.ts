import { expect, test } from 'vitest';
import { formatElapsed } from '../../shared/verdict/strip-cell.ts';
import {
  appendTime,
  formatObservedDuration,
  formatTimeAgo,
  formatCountWithNoun,
  formatMemorySize,
  formatTimeWithDay,
  formatRoughDuration,
  formatPreciseDuration,
} from './format.ts';

test('ages have one unit and few digits', () => {
  expect([0, 300, 9940, 14_400, 90_000, 7_200_000, 172_800_000].map(formatRoughDuration)).toEqual([
    '0.0 s',
    '0.3 s',
    '9.9 s',
    '14 s',
    '2 min',
    '2 h',
    '2 days',
  ]);
  expect(formatTimeAgo(-5)).toBe('0.0 s ago');
});

test('short durations have two decimals', () => {
  expect([380, 12_400, 125_000].map(formatPreciseDuration)).toEqual(['0.38 s', '12.4 s', '2 min 5 s']);
});

test.for(
  [formatPreciseDuration, formatObservedDuration, formatRoughDuration, formatElapsed].map(
    (one) => [one.name, one] as const,
  ),
)('%s never goes back where its format changes, and has one text for each value', ([, format]) => {
  const secondsPerUnit: Readonly<Record<string, number>> = { s: 1, min: 60, h: 3600, day: 86_400 };
  const toSeconds = (text: string) =>
    [...text.matchAll(/([\d.]+) (s|min|h|day)/g)].reduce(
      (sum, [, number, unit = '']) => sum + Number(number) * (secondsPerUnit[unit] ?? NaN),
      0,
    );
  const times = [10, 60, 120, 3600, 84_600].flatMap((seconds) =>
    Array.from({ length: 1000 }, (_, index) => seconds * 1000 - 1000 + 2 * index),
  );
  const texts = [...new Set(times.map(format))];
  expect(texts.filter((text, index) => index > 0 && toSeconds(text) <= toSeconds(texts[index - 1]!))).toEqual([]);
});

test('a size that rounds up to the next format is written in it', () => {
  expect([1023.7, 10_230].map(formatMemorySize)).toEqual(['1.0 GiB', '10 GiB']);
});

test('counts and sizes read as English', () => {
  expect([
    formatCountWithNoun(1, 'node'),
    formatCountWithNoun(3, 'node'),
    formatCountWithNoun(2, 'match', 'matches'),
  ]).toEqual(['1 node', '3 nodes', '2 matches']);
  expect([formatMemorySize(256), formatMemorySize(1536), formatMemorySize(21_504)]).toEqual([
    '256 MiB',
    '1.5 GiB',
    '21 GiB',
  ]);
});

test('a time on another day includes the date', () => {
  const at = new Date(2026, 0, 5, 12, 18, 7).getTime();
  expect(formatTimeWithDay(at, at + 3_600_000)).toBe('12:18:07');
  expect(formatTimeWithDay(at, at + 86_400_000)).toBe('5 Jan, 12:18:07');
});

test('a comma separates a state that ends in a number from its time', () => {
  expect(appendTime('killed', '42 s ago')).toBe('killed 42 s ago');
  expect(appendTime('exit code 99', '42 s ago')).toBe('exit code 99, 42 s ago');
});
