import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { listViolations } from '../../electron/setup/journal.mjs';

/** Imported dynamically, since the setup scripts are JavaScript without type declarations. */
const { buildSummary, toEarlierResult } = (await import(
  join(import.meta.dirname, '../../electron/setup/summary.mjs')
)) as {
  buildSummary(results: readonly object[], root: string): { text: string; isGreen: boolean };
  toEarlierResult(violations: readonly object[], root: string): object;
};

/** Runs a test runner on these files. Returns the mark of each failure in its report, and what its journal keeps. */
async function runTests(command: readonly string[], files: Readonly<Record<string, string>>) {
  const output = join(import.meta.dirname, '..', 'output');
  mkdirSync(output, { recursive: true });
  const folder = mkdtempSync(join(output, 'safety-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const env = { ...process.env, TEST_JOURNAL: join(folder, 'journal'), TEST_REPORT: join(folder, 'report') };
  await new Promise((resolve) => execFile(process.execPath, command, { cwd: folder, env }, resolve));
  const report = JSON.parse(readFileSync(env.TEST_REPORT, 'utf8')) as {
    files: { failures: { name: string; violation?: string }[] }[];
  };
  const marks = report.files.flatMap(({ failures }) => failures.map(({ name, violation }) => [name, violation]));
  return { marks, resumed: buildSummary([toEarlierResult(listViolations(env.TEST_JOURNAL), folder)], folder) };
}

const modules = join(import.meta.dirname, '../../node_modules');

test('Vitest reports the mark of a test or a hook whatever the words, and a resumed run inherits it', async () => {
  const { marks, resumed } = await runTests([join(modules, 'vitest/vitest.mjs'), 'run'], {
    'vitest.config.ts': `import { FileReport } from '../../runner/file-report.ts';
export default { test: { globals: true, reporters: [new FileReport()] } };`,
    'cases.test.ts': `import { expectNoSecondPrimary, expectWrites } from '../../engine/expect-safe.ts';
test('kept', () => expectWrites(['a']).toContain('a'));
test('late', () => { throw new Error('A lost write, a second primary.'); });
test('lost', () => expectWrites(['a']).toContain('b'));
test('wrapped', () => { try { expectWrites(1).toBe(0); } catch (cause) { throw new Error('Round 2', { cause }); } });
describe('hook', () => { afterAll(() => expectNoSecondPrimary(['node-1', 'node-2'])); test('fine', () => {}); });`,
  });
  expect(marks).toEqual([
    ['late', undefined],
    ['lost', 'lost-write'],
    ['wrapped', 'lost-write'],
    ['hook', 'second-primary'],
  ]);
  expect(resumed.isGreen).toBe(false);
  expect(resumed.text.match(/cases\.test\.ts › \w+ \[[\w-]+/g)).toEqual([
    'cases.test.ts › lost [lost-write',
    'cases.test.ts › wrapped [lost-write',
    'cases.test.ts › hook [second-primary',
  ]);
});

test("Playwright reports the mark of a drill's lost write", async () => {
  const { marks, resumed } = await runTests([join(modules, '@playwright/test/cli.js'), 'test'], {
    'playwright.config.ts': `import { chromiumPath } from '../../runner/chromium.ts';
export default { reporter: '../../runner/page-report.ts', outputDir: 'results', use: { launchOptions: { executablePath: chromiumPath } } };`,
    'drill.spec.ts': `import { test } from '@playwright/test';
import { expectNoLostWrite } from '../../e2e/expect-no-loss.ts';
for (const lost of ['none', 'not checked yet', '2 acknowledged writes'])
  test(lost, async ({ page }) => {
    await page.setContent('<dt>Lost</dt><dd>' + lost + '</dd>');
    await expectNoLostWrite(page.locator('body'), lost === 'not checked yet' ? 1 : 30_000);
  });`,
  });
  expect(marks).toEqual([
    [expect.stringContaining('not checked yet'), undefined],
    [expect.stringContaining('2 acknowledged writes'), 'lost-write'],
  ]);
  expect(resumed.isGreen).toBe(false);
});
