import { execFileSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { buildDetachedCommand } from './detached-command.ts';

it('runs the program from a new mount of an AppImage, with its arguments in the usual places', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'owner.mjs'), 'console.log(process.argv.slice(2).join())');
  const [file = '', ...words] = buildDetachedCommand('/gone/owner.mjs', {
    APPIMAGE: process.execPath,
    APPDIR: '/gone',
  });
  const printed = execFileSync(file, [...words, 'state', 'cache'], { env: { APPDIR: folder }, encoding: 'utf8' });
  expect(printed).toBe('state,cache\n');
});

it('ignores the variables of another AppImage, e.g. of a terminal', () => {
  const command = buildDetachedCommand('/opt/owner.js', { APPIMAGE: '/terminal', APPDIR: '/mount' });
  expect(command).toEqual([process.execPath, '/opt/owner.js']);
});
