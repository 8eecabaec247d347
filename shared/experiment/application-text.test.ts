import { expect, test } from 'vitest';
import type { ApplicationReport } from '../model/application.ts';
import { buildApplicationTimeline, listApplicationFindings } from './application-text.ts';

const application: ApplicationReport = {
  name: 'app',
  image: 'shop',
  command: '',
  outcome: 'failed',
  summary: 'app failed: it exited with 1',
  exitCode: 1,
  startedAt: 0,
  readyAt: 0,
  endedAt: 61_000,
  longestSilence: { from: 3000, to: 50_000 },
  lineCount: 1,
  lines: [{ ms: 3000, stream: 'stdout', text: 'a' }],
};
const listFindings = (gaps: readonly { from: number; to: number }[], changes: Partial<ApplicationReport> = {}) =>
  listApplicationFindings({ faults: [], gaps, duration: 60_000, left: [] }, { ...application, ...changes });

test.each([
  [[], /kept writing meanwhile/],
  [[{ from: 3000, to: 30_000 }], /wrote again at 30\.00 s, 20\.0 s before/],
  [[{ from: 3000, to: 50_500 }], /could not write either/],
  [[{ from: 40_000, to: 50_500 }], /could not write from 40\.00 s/],
])("compares the application's silence with the gaps %j", (gaps, expected) => {
  expect(listFindings(gaps)).toEqual([expect.stringMatching(expected)]);
});

test('says that an application left before the schedule had ended', () => {
  expect(listFindings([], { outcome: 'failed', endedAt: 9000, longestSilence: null })).toEqual([
    expect.stringContaining('app exited at 9.00 s, so its verdict says nothing about the end of the faults.'),
  ]);
});

test('says that the application has checked its data in a lab that was not repaired', () => {
  const view = { faults: [], gaps: [], duration: 60_000, left: ['Not all servers follow one leader.'] };
  expect(listApplicationFindings(view, { ...application, longestSilence: null })).toEqual([
    expect.stringMatching(/not fully repaired.*--force/),
  ]);
});

test('a shortened timeline keeps the first error, and the first line after the errors', () => {
  const lines = Array.from({ length: 90 }, (_, index) => ({
    ms: index * 100,
    stream: index >= 30 && index < 60 ? ('stderr' as const) : ('stdout' as const),
    text: String(index),
  }));
  const view = { faults: [], gaps: [], duration: 60_000, left: [] };
  const rows = buildApplicationTimeline(view, { ...application, lines, longestSilence: null }, 1);
  expect(rows.filter(({ source }) => source.startsWith('std')).map(({ text }) => Number(text))).toEqual([
    0, 29, 30, 59, 60, 87, 88, 89,
  ]);
});

test.each([
  [{ longestSilence: { from: 3000, to: 70_000 } }, /kept writing until the schedule ended/],
  [{ outcome: 'not-ready', lineCount: 0, lines: [] }, /may buffer its output/],
  [{ outcome: 'passed', longestSilence: null }, /no fault/],
] as const)('explains %j', (changes, expected) => {
  expect(listFindings([], changes)).toEqual([expect.stringMatching(expected)]);
});

test.each([
  [false, /^app only resumed at 50\.00 s, after Quorate had ended the fault "Isolate node-1"\. Nothing shows/],
  [true, /^app printed only to stderr, and resumed at 50\.00 s/],
])('says that an application only resumed after the end of a fault (errors: %s)', (hasErrors, expected) => {
  const stalls = [{ from: 3000, to: 50_000, faults: ['Isolate node-1'], hasErrors }];
  expect(listFindings([], { longestSilence: null, stalls })).toEqual([expect.stringMatching(expected)]);
});

test("the timeline does not count Quorate's checks as the cluster's gap", () => {
  const view = { faults: [], gaps: [{ from: 1000, to: 6000, checksMs: 3000 }], duration: 60_000, left: [] };
  expect(buildApplicationTimeline(view, application).find(({ source }) => source === 'cluster')?.text).toMatch(
    /^A gap of 2\.0 s .* plus 3\.0 s for Quorate's checks$/,
  );
});
