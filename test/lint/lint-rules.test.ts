import { ESLint } from 'eslint';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const root = join(import.meta.dirname, '..', '..');
const eslint = new ESLint({ cwd: root, overrideConfigFile: join(root, 'test', 'lint', 'eslint.config.js') });
const imports = 'no-restricted-imports';

/** A file, its text, and the rule that it breaks. */
const samples = [
  ['shared/a.ts', "import 'node:fs/promises';", imports],
  ['shared/public/a.ts', "import '../model/lab.ts';", imports],
  ['shared/public/b.ts', "import 'valibot';", imports],
  ['shared/public/c.ts', "import './a.ts'; import '../errors.ts';", null],
  ['renderer/a.ts', "import type {} from 'ws';", imports],
  ['renderer/a.test.ts', "import 'node:fs';", null],
  ['electron/core/labs/a.ts', "import 'dockerode';", imports],
  ['electron/core/labs/b.ts', "import 'electron';", imports],
  ['electron/engines/docker/a.ts', "import 'dockerode';", null],
  ['electron/engines/docker/b.ts', "import 'docker-modem';", imports],
  ['electron/desktop/a.ts', "import 'electron';", null],
  ['electron/desktop/b.ts', "import 'dockerode';", imports],
  ['electron/lib/a.ts', "import '../core/labs/a.ts';", 'import-order'],
  ['electron/lib/b.ts', "error.message.includes('not found');", 'own-words'],
  ['electron/lib/c.test.ts', "it('a', () => { if (a) return; });", 'early-return'],
  ['resources/a.ts', 'f({ ...{ a: 1 } });', 'literal-spread'],
  ['resources/b.mjs', 'const _a = 1; export {};', 'no-unused-vars'],
  ['resources/c.ts', 'export type A = any;', 'no-explicit-any'],
  ['resources/d.ts', `// ${'word '.repeat(24)}\nf();`, 'comment-width'],
  ['resources/e.ts', `// See https://example.com/${'a'.repeat(120)}\nf();`, null],
  ['test/a.ts', 'f();\n'.repeat(401), 'max-lines'],
] as const;

it('Oxlint applies each rule in its folders', () => {
  const copy = mkdtempSync(join(tmpdir(), 'quorate-lint-'));
  onTestFinished(() => rmSync(copy, { recursive: true }));
  for (const path of [
    'package.json',
    '.oxlintrc.json',
    'test/lint/own-rules.js',
    'test/lint/comment-width.js',
    'test/lint/import-order.js',
    'test/lint/own-words.js',
  ])
    cpSync(join(root, path), join(copy, path));
  for (const [path, text] of samples) {
    mkdirSync(dirname(join(copy, path)), { recursive: true });
    writeFileSync(join(copy, path), text);
  }
  const oxlint = join(root, 'node_modules', 'oxlint', 'bin', 'oxlint');
  const { stdout } = spawnSync(process.execPath, [oxlint, '--format=unix'], { cwd: copy, encoding: 'utf8' });
  const found = [...stdout.matchAll(/^([^:\n]+):.*\(([\w-]+)\)\]$/gm)].map(([, path, rule]) => `${path} ${rule}`);
  const expected = samples.flatMap(([path, , rule]) => (rule === null ? [] : `${path} ${rule}`));
  expect(found.toSorted()).toEqual(expected.toSorted());
});

it('Oxlint has all rules that typescript-eslint recommends', async () => {
  const nameOf = (rule: string) => rule.replace(/.*\//, '');
  const { rules } = await eslint.calculateConfigForFile('shared/a.ts');
  const recommended = Object.keys(rules).filter((rule) => rules[rule][0] > 0 && !rule.startsWith('svelte/'));
  const own = Object.keys(JSON.parse(readFileSync(join(root, '.oxlintrc.json'), 'utf8')).rules);
  expect(recommended).toContain('prefer-const');
  expect(own.map(nameOf)).toEqual(expect.arrayContaining(recommended.map(nameOf)));
});

it('ESLint applies the same rules to a component and its markup', async () => {
  const text = `<script lang="ts">import 'node:fs';</script><p {...{ id: 'a' }}>{title.includes('not found')}</p>`;
  const [result] = await eslint.lintText(text, { filePath: 'renderer/a.svelte' });
  expect(result?.messages.map(({ ruleId }) => ruleId)).toEqual([
    imports,
    'quorate/literal-spread',
    'quorate/own-words',
  ]);
});
