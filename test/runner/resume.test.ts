import { execFile } from 'node:child_process';
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import {
  appendToJournal,
  buildJournalEntry,
  hasPassed,
  listViolations,
  reopenJournal,
} from '../../electron/setup/journal.mjs';
import { hashTestInputs } from '../../electron/setup/test-inputs.mjs';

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

test('a change discards only the results of the tests that it can affect', () => {
  const path = folderIn(tmpdir());
  const write = (name: string, text: string) => {
    mkdirSync(dirname(path(name)), { recursive: true });
    appendFileSync(path(name), `${text}\n`);
  };
  const tests = {
    cloud: 'test/endurance/cases-incus-ovn.test.ts',
    cli: 'test/engine/cli.test.ts',
    app: 'test/e2e/app.spec.ts',
  };
  write(tests.cloud, '');
  write(tests.cli, "import './helper.ts';");
  write('test/engine/helper.ts', "readFile('test/vitest.config.ts');");
  write('test/vitest.config.ts', '');
  write(tests.app, "import '@playwright/test';");
  const listAffected = (name: string) => {
    const before = hashTestInputs(path(), Object.values(tests));
    write(name, '// changed');
    const after = hashTestInputs(path(), Object.values(tests));
    return Object.entries(tests)
      .flatMap(([key, file]) => (before[file] === after[file] ? [] : key))
      .join(' ');
  };
  const expected = {
    'README.md': '',
    'dist/cli.js': '',
    'shared/tsconfig.tsbuildinfo': '',
    'shared/verdict/quorum.test.ts': '',
    [tests.cli]: 'cli',
    'test/engine/helper.ts': 'cli',
    'renderer/app.svelte': 'app',
    'resources/recipes/etcd/recipe.yaml': 'cli app',
    'electron/products/lxd/lxd.ts': 'cloud cli app',
    'electron/core/runs/runs.ts': 'cloud cli app',
    'test/vitest.config.ts': 'cloud cli app',
    'test/fixtures/dump.sql': 'cloud cli app',
  };
  expect(Object.fromEntries(Object.keys(expected).map((name) => [name, listAffected(name)]))).toEqual(expected);
});

test('a journal keeps its seed, and what it says about files with the same inputs', () => {
  const journal = folderIn(tmpdir())('journal');
  reopenJournal(journal, { a: '1', b: '1' }, 'first');
  for (const file of ['a', 'b']) {
    appendToJournal(buildJournalEntry(file), journal);
    appendToJournal(JSON.stringify({ file, name: '', text: '', violation: 'lost-write' }), journal);
  }
  appendToJournal('["trunca', journal);
  expect(reopenJournal(journal, { a: '1', b: '2' }, 'second')).toBe('first');
  expect(['a', 'b'].map((file) => hasPassed(buildJournalEntry(file), journal))).toEqual([true, false]);
  expect(listViolations(journal).map(({ file }) => file)).toEqual(['a']);
});
