import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { askYesOrNo, type CliContext } from '../cli.ts';
import { runShellCommand } from '../nodes/shell.ts';
import { askInWindowsConsole } from './windows-console.ts';

const withoutTerminal = { stdin: {}, stdout: {}, stderr: {} } as CliContext;
afterEach(() => vi.unstubAllEnvs());

it('writes the question to the console, and reads the answer from it', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-console-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const devices = { input: join(folder, 'in'), output: join(folder, 'out') };
  await Promise.all([writeFile(devices.input, 'y\r\n'), writeFile(devices.output, '')]);
  expect(await askInWindowsConsole('Destroy a? ', devices)).toBe('y\r\n');
  expect(await readFile(devices.output, 'utf8')).toBe('Destroy a? ');
});

it.skipIf(process.platform === 'win32')('lets a script go on, but not a person whom it cannot ask', async () => {
  vi.stubEnv('QUORATE_CONSOLE', 'no');
  expect(await askYesOrNo(withoutTerminal, 'Destroy a?')).toBe(true);
  vi.stubEnv('QUORATE_CONSOLE', 'yes');
  await expect(askYesOrNo(withoutTerminal, 'Destroy a?')).rejects.toThrow('nothing was changed');
});

it('names the npm package if a shell cannot get the keys', async () => {
  vi.stubEnv('QUORATE_CONSOLE', 'yes');
  await expect(runShellCommand(withoutTerminal, 'a', 'node-1')).rejects.toMatchObject({
    fix: expect.stringContaining('npm package') as string,
  });
});
