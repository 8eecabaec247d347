import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { build } from 'esbuild';
import { afterAll, expect, it } from 'vitest';

const { lazyModules } = await import(join(import.meta.dirname, 'lazy-modules.mjs'));
const { asciiOnly } = await import(join(import.meta.dirname, 'ascii-only.mjs'));
const { sameModuleKeys } = await import(join(import.meta.dirname, 'same-module-keys.mjs'));
const folder = mkdtempSync(join(tmpdir(), 'quorate-lazy-'));
const outfile = join(folder, 'main.cjs');
afterAll(() => rmSync(folder, { recursive: true }));

/** Bundles a module and returns the lines that it prints. */
async function run(contents: string): Promise<string[]> {
  const plugins = [lazyModules, sameModuleKeys, asciiOnly];
  await build({
    stdin: { contents, resolveDir: folder },
    outfile,
    bundle: true,
    platform: 'node',
    minifyWhitespace: true,
    plugins,
  });
  return execFileSync(process.execPath, [outfile], { encoding: 'utf8' }).trimEnd().split('\n');
}

it('loads a package when an export is first used', async () => {
  mkdirSync(join(folder, 'packages'));
  writeFileSync(
    join(folder, 'packages', 'pg.cjs'),
    "console.log('loaded'); exports.pg = { a: 'named', b: 'default' };",
  );
  const source = "import pg, { a } from 'pg'; console.log('started'); console.log(a); console.log(pg.b);";
  expect(await run(source)).toEqual(['started', 'loaded', 'named', 'default']);
});

it('does the same for the modules of Node', async () => {
  const isLoaded = "console.log(process.moduleLoadList.includes('NativeModule tls'));";
  const source = `import { connect } from 'node:tls'; ${isLoaded} console.log(typeof connect); ${isLoaded}`;
  expect(await run(source)).toEqual(['false', 'function', 'true']);
});

it('writes only ASCII, with the same meaning', async () => {
  expect(await run("console.log('“a”😀'.replace(/[“”😀]/gu, '.'), String.raw`…\\n`);")).toEqual(['.a.. …\\n']);
  expect(readFileSync(outfile).every((byte) => byte < 0x80)).toBe(true);
});

it('gives the wrappers of all modules one key, which takes as much room as their paths', async () => {
  writeFileSync(join(folder, 'a.mjs'), "console.log('a'); export {};");
  writeFileSync(join(folder, 'b.cjs'), "console.log('b');");
  expect(await run("import('./a.mjs').then(() => import('./b.cjs'));")).toEqual(['a', 'b']);
  const keys = [...readFileSync(outfile, 'utf8').matchAll(/__(?:esm|commonJS)\(\{([^(]+)\(/g)].map(([, key]) => key);
  const path = JSON.stringify(relative(process.cwd(), join(realpathSync(folder), 'a.mjs')));
  expect(keys).toEqual(Array(2).fill('load'.padEnd(path.length)));
});
