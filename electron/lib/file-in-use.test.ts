import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { pretendPlatform } from '../../test/fakes/platform.ts';
import { removePath, renamePath, renamePathSync } from './file-in-use.ts';
import { writeFolder } from './state/write-folder.ts';

const inUse = Object.assign(new Error('operation not permitted'), { code: 'EPERM' });
let folder = '';
const at = (...names: string[]) => join(folder, ...names);

beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), 'quorate-in-use-'));
  fs.writeFileSync(at('new'), 'new');
  fs.writeFileSync(at('old'), 'old');
});
afterEach(() => {
  vi.restoreAllMocks();
  fs.rmSync(folder, { recursive: true });
});

it('replaces and removes files on Windows once they are no longer in use', async () => {
  pretendPlatform('win32');
  vi.spyOn(fs.promises, 'rename').mockRejectedValueOnce(inUse).mockRejectedValueOnce(inUse);
  await renamePath(at('new'), at('old'));
  expect(fs.readFileSync(at('old'), 'utf8')).toBe('new');
  vi.spyOn(fs.promises, 'rm').mockRejectedValueOnce(inUse);
  await removePath(at('old'));
  expect(fs.readdirSync(folder)).toEqual([]);
});

it('replaces a folder on Windows once it is no longer in use', async () => {
  pretendPlatform('win32');
  const rename = vi.spyOn(fs.promises, 'rename').mockRejectedValueOnce(inUse);
  await writeFolder(at('folder'), at('draft'), [{ path: 'file', content: Buffer.from('text'), mode: 0o600 }]);
  expect([rename.mock.calls.length, fs.readdirSync(at('folder'))]).toEqual([2, ['file']]);
});

it('gives up with the error of Windows if a file stays in use', () => {
  pretendPlatform('win32');
  const wait = vi.spyOn(Atomics, 'wait').mockReturnValue('timed-out');
  vi.spyOn(fs, 'renameSync').mockImplementation(() => {
    throw inUse;
  });
  expect(() => renamePathSync(at('new'), at('old'))).toThrow(inUse);
  expect(wait.mock.calls.reduce((sum, call) => sum + Number(call[3]), 0)).toBe(3000);
});

it.each([
  ['linux', 'EPERM'],
  ['win32', 'ENOSPC'],
] as const)('does not try again on %s after %s', async (platform, code) => {
  pretendPlatform(platform);
  vi.spyOn(fs.promises, 'rename').mockRejectedValueOnce(Object.assign(new Error(code), { code }));
  await expect(renamePath(at('new'), at('old'))).rejects.toThrow(code);
});
