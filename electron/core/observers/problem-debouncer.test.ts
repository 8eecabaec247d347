import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ProblemDebouncer } from './problem-debouncer.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('calls back when a problem has lasted long enough', () => {
  const due = vi.fn();
  const lasting = new ProblemDebouncer(due);
  const round = (...keys: readonly string[]) => {
    const lasted = lasting.runRound(Date.now(), (lasts) => keys.filter((key) => lasts(key, 500)));
    return [lasted, lasting.waiting];
  };
  expect(round('split')).toEqual([[], true]);
  vi.advanceTimersByTime(300);
  // A later round must not delay the call.
  expect(round('split', 'other')).toEqual([[], true]);
  vi.advanceTimersByTime(199);
  expect(due).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(due).toHaveBeenCalledTimes(1);
  expect(round('split')).toEqual([['split'], false]);
  expect(round('split', 'other')).toEqual([['split'], true]);
  lasting.close();
  vi.advanceTimersByTime(5000);
  expect(due).toHaveBeenCalledTimes(1);
});

it('counts the problems of the first complete round at once, until they are over', () => {
  const lasting = new ProblemDebouncer();
  const round = (now: number, isComplete: boolean, ...keys: readonly string[]) =>
    lasting.runRound(now, (lasts) => keys.filter((key) => lasts(key, 500)), { hasAllData: isComplete });
  expect(round(0, false, 'old')).toEqual([]);
  expect(round(1, true, 'old')).toEqual(['old']);
  expect(round(2, true, 'old', 'new')).toEqual(['old']);
  expect(round(3, true, 'new')).toEqual([]);
  expect(round(502, true, 'old', 'new')).toEqual(['new']);
});
