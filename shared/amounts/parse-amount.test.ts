import { expect, it } from 'vitest';
import { parseAmount, type AmountSpec } from './parse-amount.ts';

const read = (text: string, unit: string, more: Partial<AmountSpec> = {}) =>
  parseAmount(text, { unit, min: 0, max: 1e10, ...more });

it.each([
  ['1m30s', 's', 90],
  ['1 h 30 min', 'seconds', 5400],
  ['.5s', 'ms', 500],
  ['1.1s', 'ms', 1100],
  ['2 sec', 'ms', 2000],
  ['2000µs', 'ms', 2],
  ['９０ｓ', 's', 90],
  ['1e3', 'ms', 1000],
  ['0640', '', 640],
  ['1G', 'MiB', 1024],
  ['512MB', 'MiB', 512],
  ['1.5Gi', 'MiB', 1536],
  ['1G', 'B', 1e9],
  ['1GiB', 'B', 2 ** 30],
  ['1G', 'MB', 1000],
  ['1G', 'kbit', 1e6],
  ['1Mbps', 'kbit', 1000],
  ['2.5 Mbit/s', 'kbit', 2500],
  ['1MB/s', 'kbit', 8000],
  ['5 %', '%', 5],
  ['2 replicas', 'replicas', 2],
])('%s in "%s" is %d', (text, unit, value) => {
  expect(read(text, unit)).toEqual({ value });
});

it.each([
  ['1m30', 's'],
  ['30s1m', 's'],
  ['1:30', 's'],
  ['1m-30s', 's'],
  ['1G', 's'],
  ['1G512M', 'MiB'],
  ['1MBPS', 'kbit'],
  ['1MB', 'kbit'],
  ['10²', ''],
  ['5s', ''],
  ['Infinity', 's'],
  ['1,000', 'ms'],
])('%s in "%s" is refused without a guess', (text, unit) => {
  expect(JSON.stringify(read(text, unit)).replace(text, '')).toMatch(/^\{"reason":"must be a \D*$/);
});

it('says what is wrong, and only advises what was meant', () => {
  expect([
    read('500us', 'ms'),
    read('11m', 's', { max: 600 }),
    read('1,5s', 'ms'),
    read('1.000', 'ms'),
    read('90', 'ms', { needsUnit: true, max: 600_000 }),
    read('12', '', { max: 9 }),
  ]).toEqual([
    { reason: 'must be a whole number of ms, not 500us (0.5 ms)' },
    { reason: 'must be at most 600 s, not 11m' },
    { reason: 'must be a duration, not "1,5s"', fix: 'Use 1.5s', suggestion: '1.5s' },
    { reason: 'must be a whole number of ms, not 1.000', fix: 'Use 1000 or 1' },
    { reason: 'must be a number with its unit, not "90"', fix: 'Write 90ms or 90s.' },
    { reason: 'must be at most 9, not 12', fix: 'Use 9', suggestion: '9' },
  ]);
});
