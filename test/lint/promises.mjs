// @ts-check
/**
 * Finds forgotten promises, with the rules in `oxlint.json`. They need types, which Oxlint gets from TypeScript 7 in
 * seconds, and ESLint from TypeScript 6 in many minutes.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..', '..');
const modules = join(root, 'node_modules');
const suffix = '.script.ts';

/**
 * Prints what Oxlint finds.
 * @param {string} cwd
 * @param {readonly string[]} paths
 * @returns {boolean} whether they pass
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

/** The scripts of a component, each on the lines that it has there. @param {string} component */
const scriptsOf = (component) =>
  component
    .split(/^<script\b.*>$([^]*?)^<\/script>/m)
    .map((part, index) => (index % 2 === 1 ? part : part.replaceAll(/./g, '')))
    .join('');

/** Oxlint has no types in a component. So its scripts are checked as a file beside it, in a copy of the folder. */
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
      writeFileSync(join(copy, path + suffix), `${scriptsOf(readFileSync(join(copy, path), 'utf8'))}\nexport {};`);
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
