import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const program = `
import { askYesOrNo, printNote } from '../cli.ts';
import { askWithoutEcho } from './terminal.ts';
const cli = { stdin: process.stdin, stderr: process.stderr, signal: new AbortController().signal };
printNote(cli, 'It has 3 nodes.\\u001b[2J');
(process.argv[2] === 'secret' ? askWithoutEcho(cli, 'Secret a: ').then((text) => text === 'pa$s w') : askYesOrNo(cli, 'Destroy a?')).then((isYes) => process.exit(isYes ? 10 : 11));
`;
const [yes, no] = [10, 11];

// `script` of util-linux gives a command a real terminal.
describe.skipIf(process.platform !== 'linux')('a question', () => {
  let folder = '';
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'quorate-terminal-'));
    const stdin = { contents: program, resolveDir: import.meta.dirname };
    await build({ stdin, bundle: true, platform: 'node', outfile: join(folder, 'ask.cjs'), logLevel: 'silent' });
  });
  afterAll(() => rm(folder, { recursive: true }));

  async function runInTerminal(line: string, answer: string) {
    const env = { ...process.env, SHELL: '/bin/bash', NODE: process.execPath };
    const command = `set -o pipefail; ${line.replace('ASK', '"$NODE" ask.cjs')}`;
    const child = spawn('script', ['-qec', command, '/dev/null'], { cwd: folder, env });
    let screen = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      screen += text;
      if (/\[y\/N]|Secret a: /.test(text)) child.stdin.write(answer);
    });
    const [exitCode] = (await once(child, 'close')) as [number];
    return { exitCode, screen };
  }

  it.each(['ASK secret', 'ASK secret >log 2>&1'])('for a secret has no echo in `%s`', async (line) => {
    const { exitCode, screen } = await runInTerminal(line, 'pa$s w\r');
    expect([exitCode, screen.includes('pa$s')]).toEqual([yes, false]);
  });

  it.each(['ASK 2>&1 | tee log', 'ASK >log 2>&1', 'ASK 2>/dev/null', 'ASK </dev/tty 2>log', 'setsid -w ASK 2>log'])(
    'is asked in the terminal of `%s`, with what it is about',
    async (line) => {
      expect(await runInTerminal(line, 'n\n')).toEqual({
        exitCode: no,
        screen: expect.stringContaining('It has 3 nodes.\\u001b[2J\r\nDestroy a? [y/N] '),
      });
    },
  );

  it('takes a yes there, and leaves the notes in the log', async () => {
    expect((await runInTerminal('ASK 2>log', 'y\n')).exitCode).toBe(yes);
    expect(await readFile(join(folder, 'log'), 'utf8')).toMatch(/^It has 3 nodes/);
  });

  it('takes Ctrl-D as a no', async () => {
    expect((await runInTerminal('ASK 2>log', '\u0004')).exitCode).toBe(no);
  });

  it('is not asked of a script, even if that has a terminal elsewhere', async () => {
    const { exitCode, screen } = await runInTerminal('ASK </dev/null', 'n\n');
    expect([exitCode, screen.includes('[y/N]')]).toEqual([yes, false]);
  });
});
