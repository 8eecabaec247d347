import { execFileSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { isOutdated, ownerCommand, readVersion } from './owner-program.ts';

let folder = '';
beforeEach(async () => void (folder = await mkdtemp(join(tmpdir(), 'quorate-test-'))));
afterEach(() => rm(folder, { recursive: true }));

async function versionOf(content: string, builtAt: number, kit = '/cache/kit-1') {
  await writeFile(join(folder, 'owner.js'), content);
  return { ...(await readVersion(join(folder, 'owner.js'), kit)), builtAt };
}

it('keeps an owner of the same build, however new the file seems', async () => {
  expect(isOutdated(await versionOf('one', 1), await versionOf('one', 2))).toBe(false);
});

it('replaces an owner of an earlier build or kit, but not of a later one', async () => {
  const [earlier, later] = [await versionOf('one', 1), await versionOf('two', 2)];
  expect([isOutdated(earlier, later), isOutdated(later, earlier)]).toEqual([true, false]);
  expect(isOutdated(earlier, await versionOf('one', 2, '/cache/kit-2'))).toBe(true);
});

it('runs the program from a new mount of an AppImage, with its arguments in the usual places', async () => {
  await writeFile(join(folder, 'owner.mjs'), 'console.log(process.argv.slice(2).join())');
  const [file = '', ...words] = ownerCommand('/gone/owner.mjs', { APPIMAGE: process.execPath, APPDIR: '/gone' });
  const printed = execFileSync(file, [...words, 'state', 'cache'], { env: { APPDIR: folder }, encoding: 'utf8' });
  expect(printed).toBe('state,cache\n');
});

it('ignores the variables of another AppImage, e.g. of a terminal', () => {
  const command = ownerCommand('/opt/owner.js', { APPIMAGE: '/terminal', APPDIR: '/mount' });
  expect(command).toEqual([process.execPath, '/opt/owner.js']);
});
