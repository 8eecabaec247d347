// @ts-check
/**
 * Lints the project for unhandled promises, with the rules in `oxlint.json`. These rules need type information, which
 * Oxlint gets from TypeScript 7 in seconds, whereas ESLint takes many minutes with TypeScript 6.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..', '..');
const modules = join(root, 'node_modules');
const suffix = '.script.ts';

/**
 * Runs Oxlint on these paths and prints its findings.
 * @param {string} cwd
 * @param {readonly string[]} paths
 * @returns {boolean} whether the files pass
 */
function lint(cwd, paths) {
  const options = ['--type-aware', '--config', join(import.meta.dirname, 'oxlint.json'), '--format=unix'];
  const { error, status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(modules, 'oxlint', 'bin', 'oxlint'), ...options, ...paths],
    { cwd, encoding: 'utf8' },
  );
  if (error !== undefined) throw error;
  if (status !== 0) console.error(`${stdout}${stderr}`.replaceAll(suffix, ''));
  return status === 0;
}

/**
 * Extracts the `<script>` blocks of a Svelte component. The markup is blanked, so line numbers stay the same.
 * @param {string} component
 */
const extractScripts = (component) =>
  component
    .split(/^<script\b.*>$([^]*?)^<\/script>/m)
    .map((part, index) => (index % 2 === 1 ? part : part.replaceAll(/./g, '')))
    .join('');

/**
 * Lints the Svelte components. Oxlint has no type information inside a component, so each one's scripts are written to
 * a TypeScript file beside it, in a temporary copy of the sources.
 */
function lintComponents() {
  const copy = mkdtempSync(join(tmpdir(), 'quorate-lint-'));
  try {
    for (const path of ['renderer', 'shared', 'package.json'])
      cpSync(join(root, path), join(copy, path), { recursive: true });
    symlinkSync(modules, join(copy, 'node_modules'), 'junction');
    const components = readdirSync(join(copy, 'renderer'), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.svelte'))
      .map((path) => join('renderer', path));
    for (const path of components)
      writeFileSync(join(copy, path + suffix), `${extractScripts(readFileSync(join(copy, path), 'utf8'))}\nexport {};`);
    return lint(
      copy,
      components.map((path) => path + suffix),
    );
  } finally {
    rmSync(copy, { recursive: true });
  }
}

const results = [lint(root, ['--ignore-pattern=test/fixtures', '.']), lintComponents()];
process.exitCode = results.includes(false) ? 1 : 0;
