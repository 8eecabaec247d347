import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { transform } from 'esbuild';
import { expect, it } from 'vitest';
import { canBuildQuorate } from './node-version.mjs';
import { packageRoot } from './package-root.ts';

interface Manifest {
  /** Set for a native package, which npm only installs if the system and `engines` fit. */
  readonly os?: readonly string[];
  readonly engines?: { readonly node?: string };
}

const read = (path: string): string => readFileSync(join(packageRoot, path), 'utf8');
const { packages } = JSON.parse(read('package-lock.json')) as { packages: Record<string, Manifest> };
/** The library with which npm reads `engines`. It is installed for electron-builder. */
const { satisfies } = createRequire(join(packageRoot, 'node_modules', 'app-builder-lib', 'package.json'))('semver') as {
  satisfies(this: void, version: string, range: string): boolean;
};

const range = (count: number) => Array.from({ length: count }, (_, index) => index);
const versions = range(40).flatMap((major) => range(40).map((minor) => `${major}.${minor}.0`));
const listSatisfying = (ranges: readonly (string | undefined)[]) =>
  versions.filter((version) => ranges.every((one = '*') => satisfies(version, one)));

it('accepts exactly the versions of Node that package.json names, and for which npm skips no native package', () => {
  const accepted = versions.filter(canBuildQuorate);
  const needs = Object.values(packages).flatMap(({ os, engines }) => (os === undefined ? [] : [engines?.node]));
  expect(accepted).toEqual(listSatisfying([...new Set(needs)]));
  for (const { engines } of [JSON.parse(read('package.json')) as Manifest, packages[''] ?? {}])
    expect(accepted).toEqual(listSatisfying([engines?.node]));
});

it.for([
  ['electron/setup/start.mjs', 'no-such-verb'],
  ['electron/setup/test.mjs', 'no-such-suite'],
  ['electron/setup/build.mjs'],
  ['electron/setup/quorate.mjs', '--version'],
  ['dist/cli.js', '--version'],
])('%s explains that Node is too old, before it uses anything newer', ([script = '', ...args], { skip }) => {
  skip(script.startsWith('dist/') && !existsSync(join(packageRoot, script)), 'the command line is not built');
  const imitateNode18 = `Object.defineProperty(process.versions, 'node', { value: '18.19.0' });
    delete Array.prototype.toSorted;`;
  const nodeArgs = ['--import', `data:text/javascript,${encodeURIComponent(imitateNode18)}`];
  const options = { cwd: packageRoot, encoding: 'utf8', timeout: 60_000 } as const;
  expect(spawnSync(process.execPath, [...nodeArgs, script, ...args], options)).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/^Quorate needs Node 20.* This is 18\.19\.0\.\n→ .*\n$/) as string,
  });
});

it('runs the built command line on a Node that cannot build it', ({ skip }) => {
  skip(!existsSync(join(packageRoot, 'dist/cli.js')), 'the command line is not built');
  const imitate = `data:text/javascript,Object.defineProperty(process.versions, 'node', { value: '22.11.0' })`;
  const run = (script: string) =>
    spawnSync(process.execPath, ['--import', imitate, script, '--version'], { cwd: packageRoot }).status;
  expect([run('dist/cli.js'), run('electron/setup/quorate.mjs')]).toEqual([0, 1]);
});

it.for(['electron/setup/check-node.mjs', 'electron/lib/node-version.mjs', 'dist/cli.js'])(
  '%s has no syntax that Node 12 cannot parse',
  async (path, { skip }) => {
    skip(path.startsWith('dist/') && !existsSync(join(packageRoot, path)), 'the command line is not built');
    const compile = async (target: string) => (await transform(read(path), { target })).code;
    expect(await compile('node12.20')).toBe(await compile('esnext'));
  },
);

it('checks Node in a process of its own before the scripts of a new user, which Node 12 to 16 cannot load', () => {
  const { scripts } = JSON.parse(read('package.json')) as { scripts: Record<string, string> };
  for (const name of ['prestart', 'pretest', 'prepare'])
    expect(scripts[name]).toMatch(/^node electron\/setup\/check-node\.mjs/);
});
