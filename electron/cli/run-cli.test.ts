import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
// Loaded now, so that this does not count as the time of the first test.
import './process/in-workbench.ts';
import { runCli } from './run-cli.ts';
import { withOptionNames } from './program/usage.ts';

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
let folder = '';
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-cli-'));
  vi.stubEnv('XDG_STATE_HOME', folder);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(folder, { recursive: true });
});

/** Runs a command line in this process, and returns what reaches its real streams. */
async function run(...words: readonly string[]) {
  const printed = { stdout: '', stderr: '' };
  const before = signals.flatMap((signal) => process.listeners(signal));
  for (const name of ['stdout', 'stderr'] as const)
    vi.spyOn(process[name], 'write').mockImplementation((chunk) => Boolean((printed[name] += String(chunk))));
  try {
    const code = await runCli(words, new AbortController().signal);
    return { code, stdout: printed.stdout, stderr: printed.stderr };
  } finally {
    vi.restoreAllMocks();
    for (const signal of signals)
      for (const listener of process.listeners(signal)) if (!before.includes(listener)) process.off(signal, listener);
  }
}

it('writes out control characters in results, in JSON and in errors', async () => {
  const file = join(folder, 'a.md');
  await writeFile(file, '---\ntitle: A\nminutes: 1\nrecipe: "a\\e[2K\\x9b\\u202e"\n---\n## B\n');
  const written = 'a\\u001b[2K\\u009b\\u202e';
  expect((await run('validate', file)).stdout).toContain(`There is no recipe "${written}"`);
  const { stdout } = await run('validate', file, '--json');
  expect(stdout).toContain(written);
  expect(JSON.parse(stdout)).toMatchObject({ problems: [{ message: 'There is no recipe "a\x1b[2K\x9b\u202e".' }] });
  expect((await run('a\rb')).stderr).toContain('There is no command "a\\u000db"');
});

it.each([
  ['status', 'Did you mean `quorate list` or `quorate inspect`?'],
  ['ps', 'Did you mean `quorate list` or `quorate inspect`?'],
  ['ssh', 'Did you mean `quorate shell`?'],
  ['rm', 'Did you mean `quorate destroy`?'],
  ['version', 'Did you mean `quorate --version`?'],
  ['snapshot create', 'Did you mean `quorate snapshot take`?'],
  ['help ssh', 'Did you mean `quorate shell`?'],
  ['kill a node-2 node-3', 'Name one node at a time.'],
  ['logs a --tail 5', 'Use --since'],
  ['deploy a --nam b', 'Did you mean --name?'],
])('suggests what `quorate %s` means', async (line, fix) => {
  const { code, stderr } = await run(...line.split(' '));
  expect(stderr).toMatch(/^quorate: /);
  expect([code, stderr]).toEqual([2, expect.stringContaining(`\n  fix: ${fix}`)]);
});

it.each([
  ['inspect', 'Missing required argument "lab".'],
  [
    "drill a --fault it's",
    `Option "--fault <fault>" argument "it's" is invalid. Allowed choices are kill, pause, cut, process.`,
  ],
])('prints the mistake in `quorate %s` like all other errors', async (line, message) => {
  const [verb = '', ...rest] = line.split(' ');
  const stderr = `quorate: ${message}\n  fix: See \`quorate ${verb} --help\`.\n`;
  expect(await run(verb, ...rest)).toEqual({ code: 2, stdout: '', stderr });
});

it.each([
  ['help', 'quorate [options]'],
  ['help deploy', 'quorate deploy '],
  ['help exec', 'quorate exec '],
  ['help snapshot take', 'quorate snapshot take '],
  ['member help add', 'quorate member add '],
])('prints the help for `quorate %s`, and succeeds', async (line, usage) => {
  // As `main.ts` sets it.
  process.exitCode = 1;
  const { code, stdout } = await run(...line.split(' ')).finally(() => (process.exitCode = undefined));
  expect([code, stdout]).toEqual([0, expect.stringContaining(`Usage: ${usage}`)]);
});

it('has a help that fits into 80 columns', async () => {
  const { stdout } = await run('--help');
  expect(stdout.split('\n').filter((line) => line.length > 80)).toEqual([]);
});

it('has every command in a group of the help', async () => {
  const { stdout } = await run('--help');
  expect(stdout.match(/^\S.*:$/gm)).toEqual([
    ...['Options:', 'Labs:', 'Work in a lab:', 'Break and repair:', 'Files and walkthroughs:', 'This machine:'],
    'Examples:',
  ]);
});

it('names a value as it was typed, and as in the lab file otherwise', () => {
  const text = '`nodes`, `memoryMiB`, `settings.a`, `settings.b`, `settings.c`';
  expect(withOptionNames(text, ['deploy', 'x', '--memory=1g', '--set', 'a=1', '--set-file=b=c'])).toBe(
    '`nodes`, `--memory`, `--set a`, `--set-file b`, `settings.c`',
  );
});
