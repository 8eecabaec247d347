import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, expect, it } from 'vitest';

const { lazyModules } = await import(join(import.meta.dirname, 'lazy-modules.mjs'));
const { asciiOnly } = await import(join(import.meta.dirname, 'ascii-only.mjs'));
const folder = mkdtempSync(join(tmpdir(), 'quorate-lazy-'));
const outfile = join(folder, 'main.cjs');
afterAll(() => rmSync(folder, { recursive: true }));

/** Bundles a module and returns the lines that it prints. */
async function run(contents: string): Promise<string[]> {
  await build({ stdin: { contents }, outfile, bundle: true, platform: 'node', plugins: [lazyModules, asciiOnly] });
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
