import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { localNode } from '../../../test/fakes/engines/local-node.ts';
import { scriptWords } from '../run-script.ts';
import { StatusShell } from './status-shell.ts';

const it = test.runIf(process.platform === 'linux');

async function shellFor(script: (folder: string) => string, user: string | null = null) {
  const node = await localNode();
  const shell = new StatusShell(node.engine, node.id, { status: script(node.folder), user });
  onTestFinished(async () => {
    shell.close();
    vi.unstubAllEnvs();
    await expect.poll(() => node.programs.running, { timeout: 20_000 }).toBe(0);
    node.remove();
  });
  return { ...node, run: (timeout = 20_000) => shell.run(timeout) };
}

it.each([
  'printf ü; printf no >&2; exit 3',
  'false; echo not reached',
  'false | cat; echo not reached',
  '# A comment\n\nno-such-program',
  'echo "${kept-new} $# $PWD"; kept=old; cd /',
  'trap "echo last" EXIT; cat; cat <<END\ntext\nEND',
  'exec echo replaced',
  'env | grep -c QUORATE_STATUS',
])('runs %j as a shell of its own would, each time', async (script) => {
  const { run, programs } = await shellFor(() => script);
  const [bash = '', ...words] = scriptWords(script, null, 0);
  const { status: end, stdout, stderr } = spawnSync(bash, words, { encoding: 'utf8', stdio: ['ignore'] });
  const expected = { end, stdout, stderr, isMarked: false };
  expect([await run(), await run(), programs.started]).toEqual([expected, expected, 1]);
});

it.each(['', "trap '' TERM;"])('ends a late script with its children, and goes on: %s', async (trap) => {
  const { run, folder, programs } = await shellFor(
    (at) => `${trap} [ -e ${at}/pid ] || { sleep 60 & echo $! >${at}/pid; wait; }`,
  );
  expect(await run(1000)).toMatchObject({ end: 'late', stderr: '' });
  const pid = readFileSync(join(folder, 'pid'), 'utf8').trim();
  await expect.poll(() => spawnSync('grep', ['-s', 'State:.[SR]', `/proc/${pid}/status`]).stdout.toString()).toBe('');
  expect([(await run()).end, programs.started]).toEqual([0, 1]);
});

it('does not wait for what a script leaves running', async () => {
  const { run } = await shellFor(() => 'sleep 60 >/dev/null 2>&1 & echo $!');
  const { end, stdout } = await run();
  expect([end, process.kill(Number.parseInt(stdout))]).toEqual([0, true]);
});

it('reads BASH_ENV anew for each run', async () => {
  const { run, folder } = await shellFor(() => 'echo "${password-none}"');
  const file = join(folder, 'env');
  vi.stubEnv('BASH_ENV', file);
  writeFileSync(file, 'export password=set');
  expect((await run()).stdout).toBe('set\n');
  writeFileSync(file, '');
  expect((await run()).stdout).toBe('none\n');
});

it('starts another shell if somebody has killed it', async () => {
  const { run, killProgram, programs } = await shellFor(() => 'echo fine');
  await run();
  killProgram();
  await expect.poll(() => programs.running).toBe(0);
  expect(await run()).toMatchObject({ end: 0, stdout: 'fine\n' });
});

it('works with the as-user of older nodes, which replaces the input', async () => {
  const { run, folder } = await shellFor(() => 'echo $USER', 'db');
  writeFileSync(join(folder, 'as-user'), '#!/bin/sh\nexport USER=$1; shift; exec "$@" </dev/null', { mode: 0o755 });
  vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
  expect(await run()).toMatchObject({ end: 0, stdout: 'db\n' });
});
