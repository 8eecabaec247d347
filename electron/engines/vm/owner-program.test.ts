import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { isOwnerOutdated, readOwnerVersion } from './owner-program.ts';

let folder = '';
beforeEach(async () => void (folder = await mkdtemp(join(tmpdir(), 'quorate-test-'))));
afterEach(() => rm(folder, { recursive: true }));

async function versionOf(content: string, builtAt: number, kit = '/cache/kit-1') {
  await writeFile(join(folder, 'owner.js'), content);
  return { ...(await readOwnerVersion(join(folder, 'owner.js'), kit)), builtAt };
}

it('keeps an owner of the same build, however new the file seems', async () => {
  expect(isOwnerOutdated(await versionOf('one', 1), await versionOf('one', 2))).toBe(false);
});

it('replaces an owner of an earlier build or kit, but not of a later one', async () => {
  const [earlier, later] = [await versionOf('one', 1), await versionOf('two', 2)];
  expect([isOwnerOutdated(earlier, later), isOwnerOutdated(later, earlier)]).toEqual([true, false]);
  expect(isOwnerOutdated(earlier, await versionOf('one', 2, '/cache/kit-2'))).toBe(true);
});
