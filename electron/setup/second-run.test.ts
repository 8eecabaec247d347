import { join } from 'node:path';
import { expect, it } from 'vitest';

interface Failure {
  readonly name: string;
  readonly text: string;
  readonly violation?: string;
}
interface Report {
  readonly files: readonly object[];
  readonly outside: readonly Failure[];
}
/** Imported dynamically, since the setup scripts are JavaScript without type declarations. */
const { deservesSecondRun, withSecondRun } = (await import(join(import.meta.dirname, 'second-run.mjs'))) as {
  deservesSecondRun(result: object): boolean;
  withSecondRun(first: Report, file: string, second: Report): Report;
};

const file = (name: string, passed: number, ...failures: readonly Failure[]) => ({
  file: name,
  seconds: 9,
  passed,
  failed: failures.length,
  skipped: 0,
  failures,
});
const report = (...files: readonly object[]): Report => ({ files, outside: [] });
const late = { name: 'elects', text: 'Error: not within 30 s\n    at a' };
const other = file('other', 3);

it('a file that passes in the second run counts as passed, and its earlier failure is kept', () => {
  const second = report({ ...file('raft', 5), seconds: 2 });
  expect(withSecondRun(report(file('raft', 4, late), other), 'raft', second)).toEqual(
    report({ ...file('raft', 5), once: [late] }, other),
  );
});

it('a file that fails twice has the second error, and also the first one if that was different', () => {
  const again = { name: 'elects', text: 'Error: not within 30 s\n    at b' };
  const gone = { name: 'elects', text: 'Error: no such node' };
  const twice = (first: Failure, second: Failure) =>
    withSecondRun(report(file('raft', 4, first)), 'raft', report(file('raft', 4, second)));
  expect(twice(late, again)).toEqual(report({ ...file('raft', 4, again), once: [] }));
  const both = { name: 'elects', text: `${gone.text}\n\nThe first time:\n${late.text}` };
  expect(twice(late, gone)).toEqual(report({ ...file('raft', 4, both), once: [] }));
});

it('a test that failed only in the first run is kept even if another test of its file fails now', () => {
  const now = { name: 'heals', text: 'Error: cut' };
  expect(withSecondRun(report(file('raft', 4, late)), 'raft', report(file('raft', 4, now)))).toEqual(
    report({ ...file('raft', 4, now), once: [late] }),
  );
});

it('a second run without tests, or with a failure outside of them, does not replace the first result', () => {
  const failed = (said: string) =>
    report(file('raft', 4, { name: 'elects', text: `${late.text}\n\nThe second run: ${said}` }));
  const first = report(file('raft', 4, late));
  const outside = [{ name: 'exit code 1', text: 'The build failed.' }];
  expect(withSecondRun(first, 'raft', { ...report(file('raft', 5)), outside })).toEqual(failed('The build failed.'));
  expect(withSecondRun(first, 'raft', report())).toEqual(failed('It ran no test.'));
  expect(withSecondRun(first, 'raft', report(file('raft', 0)))).toEqual(failed('It ran no test.'));
});

it('a file with a lost write gets no second run, and one that loses a write in its second run keeps the mark', () => {
  const lost = { name: 'keeps', text: 'Error: any words', violation: 'lost-write' };
  const results = [other, file('raft', 4, late), file('raft', 3, late, lost)];
  expect(results.map(deservesSecondRun)).toEqual([false, true, false]);
  expect(withSecondRun(report(file('raft', 4, late)), 'raft', report(file('raft', 4, lost)))).toEqual(
    report({ ...file('raft', 4, lost), once: [late] }),
  );
});
