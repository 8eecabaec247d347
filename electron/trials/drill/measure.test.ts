import { expect, test } from 'vitest';
import { writesContinue, longestGap, ticksOf, wasInterrupted, type Attempt } from './measure.ts';

const fault = 1000;
/** Attempts from strings: `sent>ended+` succeeded, `sent>ended-` failed, `sent?` is still waiting. */
const attempts = (...words: string[]): readonly Attempt[] =>
  words.map((word, index) => {
    const [, sent, ended, sign] = /^(\d+)(?:>(\d+)([+-])|\?)$/.exec(word) ?? [];
    const ok = sign === undefined ? null : sign === '+';
    return {
      n: index + 1,
      sentAt: Number(sent),
      endedAt: ended === undefined ? null : Number(ended),
      ok,
      why: ok === false ? `why ${index + 1}` : null,
    };
  });

test('the gap is the longest time between two acknowledgements that ends after the fault', () => {
  const all = attempts('100>110+', '600>610+', '900>910+', '1100>1100-', '1300>1300-', '1500>1530+', '1700>1710+');
  expect(longestGap(all, fault)).toEqual({ last: 910, first: 1530, length: 620 });
  expect(wasInterrupted(all, fault)).toBe(true);
});

test('ignores a longer gap before the fault', () => {
  const all = attempts('100>110+', '800>810+', '990>1010+', '1190>1210+');
  expect(longestGap(all, fault)).toEqual({ last: 810, first: 1010, length: 200 });
  expect(wasInterrupted(all, fault)).toBe(false);
});

test('counts a write that was sent before the fault and acknowledged after it', () => {
  const all = attempts('800>810+', '990>1400+', '1600>1610+');
  expect(longestGap(all, fault)).toEqual({ last: 810, first: 1400, length: 590 });
  expect(wasInterrupted(all, fault)).toBe(false);
});

test('prefers a gap in which a write failed, even if it is shorter than the interval between writes', () => {
  const all = attempts('800>810+', '990>995+', '1010>3010-', '1130>1135+', '1190>1200+', '1400>1410+');
  expect(longestGap(all, fault)).toEqual({ last: 995, first: 1135, length: 140 });
});

test('has a last good write but no first one until a write is acknowledged after the fault', () => {
  const all = attempts('800>810+', '1100>1100-', '1300?');
  expect(longestGap(all, fault)).toEqual({ last: 810, first: null, length: null });
  expect(longestGap([], fault)).toEqual({ last: null, first: null, length: null });
});

test('does not take a write that was acknowledged during the fault for the first good one while later writes fail', () => {
  const struck = ['600>610+', '800>810+', '1010>1020+', '1200>1200-'];
  expect(longestGap(attempts(...struck), fault)).toEqual({ last: 810, first: 1020, length: 210 });
  const failing = [...struck, '1400>1400-'];
  expect(longestGap(attempts(...failing, '1600?'), fault)).toEqual({ last: 1020, first: null, length: null });
  expect(longestGap(attempts(...failing, '1600>1610+'), fault)).toEqual({ last: 1020, first: 1610, length: 590 });
  // An old write that fails after writes work again does not open the gap.
  expect(longestGap(attempts(...failing, '1500>1700-', '1600>1610+'), fault).first).toBe(1610);
});

test('ignores failures before the fault', () => {
  expect(wasInterrupted(attempts('700>700-', '900>910+', '1100>1110+'), fault)).toBe(false);
});

test('writes work again after five in a row, if no earlier one is still waiting', () => {
  const five = ['2000>2010+', '2200>2210+', '2400>2410+', '2600>2610+', '2800>2810+'];
  expect(writesContinue(attempts(...five), fault)).toBe(true);
  expect(writesContinue(attempts(...five.slice(1)), fault)).toBe(false);
  expect(writesContinue(attempts('1500?', ...five), fault)).toBe(false);
  expect(writesContinue(attempts('1500>3500-', ...five), fault)).toBe(true);
  expect(writesContinue(attempts(...five, '3000?'), fault)).toBe(true);
  expect(writesContinue(attempts(...five, '3000>3000-'), fault)).toBe(false);
  expect(writesContinue(attempts(...five), 2100)).toBe(false);
});

test('gives the times of the writes relative to the fault', () => {
  const all = attempts('800>810+', '1100>1120-', '1300?', '1500>1510+');
  expect(ticksOf(all, fault)).toEqual([
    { ms: -200, took: 10, ok: true },
    { ms: 100, took: 20, ok: false },
    { ms: 300, took: null, ok: null },
    { ms: 500, took: 10, ok: true },
  ]);
});
