import { expect, it } from 'vitest';
import { listAxisTimes, formatAxisTimes, selectFittingMarks, getMarkCentre } from './axis.ts';

const start = Date.parse('2026-01-01T12:00:00.000Z');

it('has round times, not more than allowed', () => {
  expect(listAxisTimes(start + 500, start + 60_000, 6).map((at) => (at - start) / 1000)).toEqual([
    10, 20, 30, 40, 50, 60,
  ]);
  expect(listAxisTimes(start, start + 900_000, 8).length).toBeLessThanOrEqual(9);
});

it('leaves out labels that would overlap a more important or a later one', () => {
  const marks = [
    { at: 0.5, label: 'node-1 killed', isDanger: true },
    { at: 0.52, label: 'node-1 started', isDanger: false },
    { at: 0.9, label: 'node-2 started', isDanger: false },
  ];
  expect(selectFittingMarks(marks, (at) => at, 1000).map((mark) => mark.at)).toEqual([0.5, 0.9]);
});

it('accounts for labels that are moved to stay on the axis', () => {
  const marks = [
    { at: 0.88, label: 'node-3 joined', isDanger: false },
    { at: 1, label: 'Deploy microovn-1: done', isDanger: false },
  ];
  const at = (mark: (typeof marks)[number]) => mark.at;
  expect(selectFittingMarks(marks, (time) => time, 1000).map(at)).toEqual([1]);
  expect(
    getMarkCentre({ at: 1, label: 'Deploy microovn-1: done', isDanger: false }, (time) => time, 1000),
  ).toBeLessThan(1000 - 60);
});

it('shows seconds unless all times are whole minutes', () => {
  const clock = (at: number) => new Date(at).toISOString().slice(11, 19);
  expect(formatAxisTimes([0, 30_000, 60_000], clock)).toEqual(['00:00:00', '00:00:30', '00:01:00']);
  expect(formatAxisTimes([60_000, 120_000], clock)).toEqual(['00:01', '00:02']);
});
