import { expect, test } from 'vitest';
import { toWriteSamples } from '../drill/drill-writes.ts';
import { WriteHistory } from '../write-history.ts';
import { findLongestWriteGap, measureDowntimeSeconds, wasInterrupted } from './pauses.ts';
import { areWritesWorking } from './writes-work.ts';

const fault = 1000;
/** A history from strings: `sent>ended+` succeeded, `sent>ended-` failed, `sent?` is still waiting. */
function attempts(...words: string[]): WriteHistory {
  const history = new WriteHistory();
  for (const [index, word] of words.entries()) {
    const [, sent, ended, sign] = /^(\d+)(?:>(\d+)([+-])|\?)$/.exec(word) ?? [];
    const end = history.recordSend(index + 1, Number(sent));
    if (sign !== undefined) end(sign === '+' ? 'acknowledged' : 'unknown', Number(ended));
  }
  return history;
}

/** Acknowledged writes in a row. */
const good = (from: number, to: number, every = 200, took = 10) =>
  Array.from({ length: (to - from) / every + 1 }, (_, at) => `${from + at * every}>${from + at * every + took}+`);

test('the gap is the longest time between two acknowledgements that ends after the fault', () => {
  const all = attempts('100>110+', '600>610+', '900>910+', '1100>1100-', '1300>1300-', '1500>1530+', '1700>1710+');
  expect(findLongestWriteGap(all, fault)).toEqual({ lastAckBefore: 910, firstAckAfter: 1530, durationMs: 620 });
  expect(wasInterrupted(all, fault)).toBe(true);
});

test('ignores a longer gap before the fault', () => {
  const all = attempts('100>110+', '800>810+', '990>1010+', '1190>1210+');
  expect(findLongestWriteGap(all, fault)).toEqual({ lastAckBefore: 810, firstAckAfter: 1010, durationMs: 200 });
  expect(wasInterrupted(all, fault)).toBe(false);
});

test('counts a write that was sent before the fault and acknowledged after it', () => {
  const all = attempts('800>810+', '990>1400+', '1600>1610+');
  expect(findLongestWriteGap(all, fault)).toEqual({ lastAckBefore: 810, firstAckAfter: 1400, durationMs: 590 });
  expect(wasInterrupted(all, fault)).toBe(false);
});

test('prefers a gap in which a write failed, even if it is shorter than the interval between writes', () => {
  const all = attempts('800>810+', '990>995+', '1010>3010-', '1130>1135+', '1190>1200+', '1400>1410+');
  expect(findLongestWriteGap(all, fault)).toEqual({ lastAckBefore: 995, firstAckAfter: 1135, durationMs: 140 });
});

test('has a last good write but no first one until a write is acknowledged after the fault', () => {
  const all = attempts('800>810+', '1100>1100-', '1300?');
  expect(findLongestWriteGap(all, fault)).toEqual({ lastAckBefore: 810, firstAckAfter: null, durationMs: null });
  expect(findLongestWriteGap(attempts(), fault)).toEqual({
    lastAckBefore: null,
    firstAckAfter: null,
    durationMs: null,
  });
});

test('does not take a write that was acknowledged during the fault for the first good one while later writes fail', () => {
  const struck = ['600>610+', '800>810+', '1010>1020+', '1200>1200-'];
  expect(findLongestWriteGap(attempts(...struck), fault)).toEqual({
    lastAckBefore: 810,
    firstAckAfter: 1020,
    durationMs: 210,
  });
  const failing = [...struck, '1400>1400-'];
  expect(findLongestWriteGap(attempts(...failing, '1600?'), fault)).toEqual({
    lastAckBefore: 1020,
    firstAckAfter: null,
    durationMs: null,
  });
  expect(findLongestWriteGap(attempts(...failing, '1600>1610+'), fault)).toEqual({
    lastAckBefore: 1020,
    firstAckAfter: 1610,
    durationMs: 590,
  });
  // An old write that fails after writes work again does not open the gap.
  expect(findLongestWriteGap(attempts(...failing, '1500>1700-', '1600>1610+'), fault).firstAckAfter).toBe(1610);
});

test('ignores failures before the fault', () => {
  expect(wasInterrupted(attempts('700>700-', '900>910+', '1100>1110+'), fault)).toBe(false);
});

test.for([
  ['for two seconds', good(2000, 4000), 4100, true],
  ['for less', good(2200, 4000), 4100, false],
  ['partly before the fault', good(0, 2000), 2100, false],
  ['with a single failure', [...good(2000, 2800), '3000>3010-', ...good(3200, 4000)], 4100, true],
  ['with a pause', [...good(2000, 2400), ...good(3600, 4400)], 4500, false],
  ['until the newest one', [...good(2000, 4000), '4200>4210-'], 4300, false],
  ['until they hang', [...good(2000, 4000), '4200?'], 5100, false],
  ['slowly, because each one takes long', good(2000, 5000, 1500, 1400), 6500, true],
] as const)('whether writes work that are acknowledged %s', ([, words, now, works]) => {
  expect(areWritesWorking(attempts(...words), fault, now)).toBe(works);
});

test.for([
  ['the pace explains', good(1000, 3000), 3100, 0],
  ['in which a write failed', ['1000>1010+', '1200>1210-', ...good(1400, 3000)], 3100, 0.4],
  ['in which writes hung', ['1000>1010+', '1200>2600+', ...good(2800, 3000)], 3100, 1.6],
  ['that has not ended', ['1000>1010+', '1200?'], 4010, 3],
] as const)('seconds without writes %s', ([, words, now, seconds]) => {
  expect(measureDowntimeSeconds(attempts(...words), fault, now)).toBe(seconds);
});

test('gives the times of the writes relative to the fault', () => {
  const all = attempts('800>810+', '1100>1120-', '1300?', '1500>1510+');
  expect(toWriteSamples(all, fault)).toEqual([
    { ms: -200, took: 10, ok: true },
    { ms: 100, took: 20, ok: false },
    { ms: 300, took: null, ok: null },
    { ms: 500, took: 10, ok: true },
  ]);
});
