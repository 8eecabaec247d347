import { join } from 'node:path';
import { expect, it } from 'vitest';

/** Imported dynamically, since the setup scripts are JavaScript without type declarations. */
const { buildSummary } = (await import(join(import.meta.dirname, 'summary.mjs'))) as {
  buildSummary(results: readonly object[], root: string): { text: string; last: string; isGreen: boolean };
};

const file = (name: string, seconds: number, more: object = {}) => ({
  file: `/project/test/${name}`,
  seconds,
  passed: 2,
  failed: 0,
  skipped: 0,
  failures: [],
  ...more,
});
const types = { suite: 'types', report: { files: [], outside: [], checks: 1 } };

it('counts checks and tests, and names the ten slowest files of all suites', () => {
  const files = Array.from({ length: 12 }, (_, at) => file(`${at}.test.ts`, at * 10));
  const engine = { suite: 'engine', report: { files: files.slice(0, 6), outside: [] } };
  const screens = { suite: 'screens', report: { files: files.slice(6), outside: [] } };
  const { text, last, isGreen } = buildSummary([types, engine, screens], '/project');
  expect(text.split('\n').slice(1, 4)).toEqual([
    'Slowest files',
    '  110.0 s  test/11.test.ts',
    '  100.0 s  test/10.test.ts',
  ]);
  expect(text.match(/ s {2}test/g)).toHaveLength(10);
  expect({ last, isGreen }).toEqual({ last: '25 passed, 0 failed', isGreen: true });
});

it('lists a flaky file with its first error, and is green', () => {
  const once = [{ name: 'elects', text: 'Error: late' }];
  const engine = { suite: 'engine', report: { files: [file('raft.test.ts', 1, { once, skipped: 1 })], outside: [] } };
  const { text, last, isGreen } = buildSummary([engine], '/project');
  expect(text).toContain('\nFlaky: failed, then passed alone\ntest/raft.test.ts › elects\nError: late\n');
  expect(text).not.toContain('FAILED');
  expect({ last, isGreen }).toEqual({ last: '2 passed, 0 failed, 1 skipped', isGreen: true });
});

it('says why tests were skipped, once for each reason of a file', () => {
  const skips = [
    { name: 'deploys', reason: 'No Podman.' },
    { name: 'destroys', reason: 'No Podman.' },
    { name: 'pauses', reason: 'No cgroups.' },
    { name: 'resumes', reason: '' },
  ];
  const engine = { suite: 'engine', report: { files: [file('a.test.ts', 1, { skips, skipped: 4 })], outside: [] } };
  const { text, last } = buildSummary([engine], '/project');
  expect(text.split('\nSkipped\n')[1]?.split('\n')).toEqual([
    'test/a.test.ts › 2 tests: No Podman.',
    'test/a.test.ts › pauses: No cgroups.',
    'test/a.test.ts › resumes',
  ]);
  expect(last).toBe('2 passed, 0 failed, 4 skipped');
});

it('is red after failures in and outside of tests, and shows at most thirty lines of each', () => {
  const failures = [{ name: 'elects', text: Array.from({ length: 40 }, (_, at) => `line ${at + 1}`).join('\n') }];
  const outside = [{ name: 'exit code 2', text: 'a.ts:1: wrong' }];
  const engine = {
    suite: 'engine',
    report: { files: [file('raft.test.ts', 1, { failures, failed: 1 })], outside: [] },
  };
  const lint = { suite: 'lint', report: { files: [], outside } };
  const { text, last, isGreen } = buildSummary([engine, lint], '/project');
  expect(text).toContain('\nFAILED\nlint › exit code 2\na.ts:1: wrong\n\ntest/raft.test.ts › elects\nline 1\n');
  expect(text).toContain('line 30');
  expect(text).not.toContain('line 31');
  expect({ last, isGreen }).toEqual({ last: '2 passed, 2 failed', isGreen: false });
});
