import { execFile, execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { buildJournalEntry, hasPassed, hashSources } from '../../electron/setup/journal.mjs';

function folderIn(parent: string) {
  mkdirSync(parent, { recursive: true });
  const folder = mkdtempSync(join(parent, 'resume-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return (name = '') => join(folder, name);
}

test('a second run repeats what has failed, and what other tests may depend on', async () => {
  const path = folderIn(join(import.meta.dirname, '..', 'output'));
  writeFileSync(
    path('vitest.config.ts'),
    `import { FileReport } from '../../runner/file-report.ts';
export default { test: { globals: true, tags: [{ name: 'independent' }], setupFiles: ['../../runner/resume.ts'], reporters: [new FileReport()] } };`,
  );
  writeFileSync(
    path('cases.test.ts'),
    `import { appendFileSync } from 'node:fs';
const run = ({ task }) => { appendFileSync('ran', task.name + ' '); expect(task.name).not.toBe(process.env.FAILS); };
describe('lab', () => { test('deploy', run); for (const name of ['a', 'b']) test(name, { tags: ['independent'] }, run); });`,
  );
  const run = async (fails: string) => {
    const env = { ...process.env, FAILS: fails, TEST_JOURNAL: path('journal'), TEST_REPORT: path('report') };
    const vitest = join(import.meta.dirname, '../../node_modules/vitest/vitest.mjs');
    await new Promise((resolve) => execFile(process.execPath, [vitest, 'run'], { cwd: path(), env }, resolve));
    const { files } = JSON.parse(readFileSync(path('report'), 'utf8')) as { files: object[] };
    return { ...files[0], isDone: hasPassed(buildJournalEntry(path('cases.test.ts')), path('journal')) };
  };
  expect(await run('b')).toMatchObject({ passed: 2, failed: 1, isDone: false });
  expect(await run('')).toMatchObject({ passed: 3, failed: 0, skipped: 0, isDone: true });
  expect(readFileSync(path('ran'), 'utf8')).toBe('deploy a b deploy b ');
});

test('a pass outlasts a change of the docs, but not of the code', () => {
  const path = folderIn(tmpdir());
  execFileSync('git', ['init', '-q', path()]);
  const hashWith = (name: string, text: string) => {
    writeFileSync(path(name), text);
    return hashSources(path());
  };
  const first = hashWith('code.ts', '1');
  expect(hashWith('README.md', 'new')).toBe(first);
  expect(hashWith('code.ts', '2')).not.toBe(first);
});
