import { execFile } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { cli, testStateEnvironment, quorate, startQuorate } from './quorate.ts';

/** Runs the command line, expects exit code 0, and returns stdout. */
export async function expectQuorateOutput(...args: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await quorate(...args);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

/**
 * Sets up a temporary working folder for the current suite. `at` returns a path in it, and `bash` runs a script there
 * with `quorate` on the PATH.
 */
export function setUpUserFolder() {
  let folder = '';
  const at = (...names: string[]) => join(folder, ...names);
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'daily-'));
    mkdirSync(at('bin'));
    writeFileSync(at('bin', 'quorate'), `#!/bin/sh\nexec '${process.execPath}' '${cli}' "$@"\n`, { mode: 0o755 });
  });
  afterAll(() => rmSync(folder, { recursive: true }));
  const bash = async (script: string, input = ''): Promise<string> => {
    const env = { ...process.env, ...testStateEnvironment, PATH: `${at('bin')}${delimiter}${process.env['PATH']}` };
    const running = promisify(execFile)('bash', ['-c', script], { env, cwd: folder });
    running.child.stdin?.end(input);
    return (await running).stdout;
  };
  return { at, bash };
}
type UserFolder = ReturnType<typeof setUpUserFolder>;

/** Starts `quorate forward`, which runs until the test ends. Resolves once it is listening. */
export async function openForward(...args: readonly string[]) {
  const { child, ended } = startQuorate(['forward', ...args]);
  onTestFinished(async () => void (child.kill('SIGINT'), await ended));
  const [line] = await Promise.race([once(child.stdout, 'data'), ended.then(({ stderr }) => [stderr])]);
  expect(String(line)).toMatch(/^127\.0\.0\.1:\d+\n$/);
  return { port: Number(String(line).split(':')[1]), child, ended };
}

/** Runs the commands that `inspect` prints under "To connect to <title>", and returns their output. */
export async function runConnectionCommands(
  lab: string,
  { bash }: UserFolder,
  title: string,
  input = '',
): Promise<string> {
  const block = (await expectQuorateOutput('inspect', lab))
    .split('\n\n')
    .find((text) => text.startsWith(`To connect to ${title},`));
  const [, forward = '', ...commands] = (block ?? expect.fail(`No way to ${title}.`)).split('\n');
  const { child, ended } = await openForward(...forward.replace('  quorate forward ', '').split(' '));
  const output = await bash(['set -e', ...commands].join('\n'), input);
  child.kill('SIGINT');
  await ended;
  return output;
}

/** Registers the tests of `quorate cp` that run on every engine. */
export function testCopyCommand(lab: string, { at }: UserFolder): void {
  const sh = (line: string) => expectQuorateOutput('exec', '-n', lab, 'node-1', '--', 'sh', '-c', line);

  it('copies a folder in and out, with odd names, modes and links', async () => {
    const [name, bytes] = ['-ä "$(x)" @1', randomBytes(3_000_000)];
    mkdirSync(at('@tree', 'empty'), { recursive: true });
    writeFileSync(at('@tree', name), bytes, { mode: 0o755 });
    symlinkSync(name, at('@tree', 'link'));
    await expectQuorateOutput('cp', lab, at('@tree'), 'node-1:/root');
    expect(await sh('sha256sum </root/@tree/link')).toContain(createHash('sha256').update(bytes).digest('hex'));
    await expectQuorateOutput('cp', lab, 'node-1:/root/@tree', at('back'));
    expect(readdirSync(at('back')).toSorted()).toEqual([name, 'empty', 'link']);
    expect(readFileSync(at('back', name)).equals(bytes)).toBe(true);
    expect([readlinkSync(at('back', 'link')), statSync(at('back', name)).mode & 0o100]).toEqual([name, 0o100]);
  });

  it('keeps the mode of a file that it overwrites', async () => {
    writeFileSync(at('new.conf'), 'new');
    await sh('echo old >/root/a.conf; chmod 640 /root/a.conf');
    await expectQuorateOutput('cp', lab, at('new.conf'), 'node-1:/root/a.conf');
    expect(await sh('stat -c %a /root/a.conf; cat /root/a.conf')).toBe('640\nnew');
  });

  it('writes a mounted file in place, and leaves a file as it was if the disk is full', async () => {
    await expectQuorateOutput('cp', lab, 'node-1:/etc/hosts', at('hosts'));
    appendFileSync(at('hosts'), '# mine\n');
    await expectQuorateOutput('cp', lab, at('hosts'), 'node-1:/etc/hosts');
    expect(await sh('tail -n 1 /etc/hosts')).toBe('# mine\n');
    // The disk has space for the temporary upload, but not for the target file as well.
    writeFileSync(at('four'), randomBytes(4 * 2 ** 20));
    await sh(
      'mkdir /run/full; cd /run/full; echo old >a; ln a b; fallocate -l $(($(df --output=avail . | tail -n 1) - 6000))K filler',
    );
    const { exitCode, stderr } = await quorate('cp', lab, at('four'), 'node-1:/run/full/a');
    expect(await sh('ls -A /run/full; cat /run/full/b; rm -r /run/full')).toBe('a\nb\nfiller\nold\n');
    expect([exitCode, stderr]).toEqual([
      1,
      expect.stringMatching(/full\/a: (No space left|This folder is kept in memory)/),
    ]);
  });

  it('changes nothing if the source is missing', async () => {
    writeFileSync(at('kept'), 'mine');
    const before = readdirSync(at());
    const out = await quorate('cp', lab, 'node-1:/nothing', at('kept'));
    expect([out.exitCode, out.stderr]).toEqual([1, expect.stringContaining('/nothing: No such file')]);
    expect((await quorate('cp', lab, at('nothing'), 'node-1:/root')).exitCode).toBe(2);
    expect([readFileSync(at('kept'), 'utf8'), readdirSync(at())]).toEqual(['mine', before]);
  });
}
