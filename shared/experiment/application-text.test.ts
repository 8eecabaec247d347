import { expect, test } from 'vitest';
import type { ApplicationReport } from '../model/application.ts';
import { listApplicationFindings } from './application-text.ts';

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
  listApplicationFindings({ faults: [], gaps, duration: 60_000, verdict: 'kept' }, { ...application, ...changes });

test.each([
  [[], /kept writing meanwhile/],
  [[{ from: 3000, to: 30_000 }], /wrote again at 30\.00 s, 20\.0 s before/],
  [[{ from: 3000, to: 50_500 }], /could not write either/],
])("compares the application's silence with the gaps %j", (gaps, expected) => {
  expect(listFindings(gaps)).toEqual([expect.stringMatching(expected)]);
});

test('says that an application left before the schedule had ended', () => {
  expect(listFindings([], { outcome: 'passed', endedAt: 9000, longestSilence: null })).toEqual([
    'app exited at 9.00 s, before the schedule had ended.',
  ]);
});
