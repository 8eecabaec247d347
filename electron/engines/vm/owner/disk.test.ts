import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { addLayer, createDiskFromImage, createDiskFromSaved, linkFolderFiles, getTopLayer } from './disk.ts';

const hasQemu = process.env['PATH']
  ?.split(':')
  .some((folder) => statSync(join(folder, 'qemu-img'), { throwIfNoEntry: false }));
let folder = '';
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'quorate-disk-'))));
afterEach(() => rmSync(folder, { recursive: true }));

const at = (name: string) => join(folder, name);
const write = (file: string, text: string) =>
  execFileSync('qemu-io', ['-f', 'qcow2', '-c', `write -P ${text} 0 64k`, file]);
const has = (file: string, text: string) =>
  !execFileSync('qemu-io', ['-r', '-f', 'qcow2', '-c', `read -P ${text} 0 64k`, file], { encoding: 'utf8' }).includes(
    'failed',
  );

test.runIf(hasQemu)('a saved disk keeps its contents, and both disks continue from there', async () => {
  execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', at('image'), '16G']);
  write(at('image'), '1');
  await createDiskFromImage(at('image'), at('node'));
  expect(has(await getTopLayer(at('node')), '1')).toBe(true);
  write(await getTopLayer(at('node')), '2');

  await linkFolderFiles(at('node'), at('saved'));
  write(await addLayer(at('node')), '3');
  await createDiskFromSaved(at('saved'), at('restored'));
  rmSync(at('saved'), { recursive: true });
  rmSync(at('image'));
  expect([has(await getTopLayer(at('node')), '3'), has(await getTopLayer(at('restored')), '2')]).toEqual([true, true]);
  expect([readdirSync(at('node')).length, readdirSync(at('restored')).length]).toEqual([3, 3]);
});
