import { spawnSync } from 'node:child_process';
import { appendFileSync, chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startLocalNode } from '../../../../test/fakes/engines/local-node.ts';
import { packageRoot } from '../../../lib/package-root.ts';
import { buildScriptArgv } from '../run-script.ts';
import { StatusShell } from './status-shell.ts';

const it = test.runIf(process.platform === 'linux');

async function shellFor(script: (folder: string) => string, user: string | null = null) {
  const node = await startLocalNode();
  const shell = new StatusShell(node.engine, node.id, { status: script(node.folder), user });
  onTestFinished(async () => {
    shell.close();
    vi.unstubAllEnvs();
    await expect.poll(() => node.programs.running, { timeout: 20_000 }).toBe(0);
    node.remove();
  });
  return { ...node, shell, run: (timeout = 20_000) => shell.run(timeout) };
}

const expectEnded = (pid: number) =>
  expect
    .poll(() => spawnSync('grep', ['-s', 'State:.[SRT]', `/proc/${pid}/status`]).stdout.toString(), { timeout: 20_000 })
    .toBe('');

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
  const [bash = '', ...words] = buildScriptArgv(script, null, 0);
  const { status: end, stdout, stderr } = spawnSync(bash, words, { encoding: 'utf8', stdio: ['ignore'] });
  const expected = { outcome: end, stdout, stderr, isMarkedAsMember: false };
  expect([await run(), await run(), programs.started]).toEqual([expected, expected, 1]);
});

it.each(['', "trap '' TERM;"])('ends a late script with its children, and goes on: %s', async (trap) => {
  const { run, folder, programs } = await shellFor(
    (at) => `${trap} [ -e ${at}/pid ] || { sleep 60 & echo $! >${at}/pid; wait; }`,
  );
  expect(await run(1000)).toMatchObject({ outcome: 'late', stderr: '' });
  await expectEnded(Number(readFileSync(join(folder, 'pid'), 'utf8')));
  expect([(await run()).outcome, programs.started]).toEqual([0, 1]);
});

it('does not wait for what a script leaves running', async () => {
  const { run } = await shellFor(() => 'sleep 60 >/dev/null 2>&1 & echo $!');
  const { outcome, stdout } = await run();
  expect([outcome, process.kill(Number.parseInt(stdout))]).toEqual([0, true]);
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
  expect(await run()).toMatchObject({ outcome: 0, stdout: 'fine\n' });
});

it('works with the as-user of older nodes, which replaces the input', async () => {
  const { run, folder } = await shellFor(() => 'echo $USER', 'db');
  writeFileSync(join(folder, 'as-user'), '#!/bin/sh\nexport USER=$1; shift; exec "$@" </dev/null', { mode: 0o755 });
  vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
  expect(await run()).toMatchObject({ outcome: 0, stdout: 'db\n' });
});

/**
 * A program that uses `serve_status`, and reports its process, its number of runs, and the result of the Perl code in
 * the file `state`.
 */
async function served(script = 'exec PROGRAM') {
  const node = await shellFor((at) => script.replace('PROGRAM', `${at}/program`));
  const { folder, run } = node;
  const setState = (code: string) => writeFileSync(join(folder, 'state'), code);
  setState('1');
  vi.stubEnv('BASH_ENV', join(folder, 'env'));
  writeFileSync(
    join(folder, 'program'),
    `#!/usr/bin/perl
     require '${packageRoot}/resources/images/node/root/usr/local/lib/status.pl';
     serve_status(sub { (pid => $$, runs => ++$runs, state => do('${folder}/state') // die $@) }, '${folder}/settings');`,
    { mode: 0o755 },
  );
  const ask = async (timeout?: number) => {
    const { stdout, ...rest } = await run(timeout);
    expect(rest).toEqual({ outcome: 0, stderr: '', isMarkedAsMember: false });
    return JSON.parse(stdout);
  };
  return { ...node, setState, ask, pid: (await ask()).pid };
}

it('asks a program that stays for a new status each time', async () => {
  const { ask, setState, pid } = await served();
  setState('2');
  expect(await ask()).toEqual({ pid, runs: 2, state: 2 });
  expect(readFileSync(`/proc/${pid}/comm`, 'utf8')).toBe('quorate-status\n');
});

it.each(['true\nexec PROGRAM', 'exec PROGRAM | cat', 'exec PROGRAM $(date)', 'exec nice PROGRAM'])(
  'runs all of %j each time',
  async (script) => {
    const { ask } = await served(script);
    expect(await ask()).toMatchObject({ runs: 1 });
  },
);

it.each(['program', 'env', 'settings'])('starts a program that stays again after a change of its %s', async (file) => {
  const { ask, folder } = await served();
  appendFileSync(join(folder, file), '# new');
  expect([await ask(), await ask()]).toMatchObject([{ runs: 1 }, { runs: 2 }]);
});

it.each(['SIGKILL', 'SIGSTOP'])(
  'replaces a program that got %s between two runs, without a failure',
  async (signal) => {
    const { ask, setState, pid } = await served();
    process.kill(pid, signal);
    expect(await ask(2000)).toMatchObject({ runs: 1 });
    await expectEnded(pid);
    setState('2');
    expect(await ask()).toMatchObject({ runs: 2, state: 2 });
  },
);

it.each([
  ['die "refused\\n"', { outcome: 1, stderr: 'refused\n' }],
  ['sleep 60', { outcome: 'late', stderr: '' }],
])('reports the failure of a program that has stayed: %s', async (code, failure) => {
  const { ask, run, setState, pid } = await served();
  setState(code);
  expect(await run(1000)).toMatchObject({ ...failure, stdout: '' });
  await expectEnded(pid);
  setState('3');
  expect(await ask()).toMatchObject({ runs: 1, state: 3 });
});

it.each(['closed', 'killed'])('leaves no program behind when the shell is %s', async (how) => {
  const { shell, killProgram, pid } = await served();
  if (how === 'closed') shell.close();
  else killProgram();
  await expectEnded(pid);
});

it('leaves no stopped program behind', async () => {
  const { shell, pid } = await served();
  process.kill(pid, 'SIGSTOP');
  shell.close();
  await expectEnded(pid);
});

it('fails as a new shell would if the program can no longer be started', async () => {
  const { run, folder } = await served();
  chmodSync(join(folder, 'program'), 0o644);
  expect(await run()).toMatchObject({ stdout: '', stderr: expect.stringContaining('Permission denied') });
});

it("keeps the name of the program out of the shell's arguments, where `pgrep -f` would find it", async () => {
  const { ask, setState } = await served();
  setState('text(contents("/proc/" . getppid . "/cmdline"))');
  const { state } = await ask();
  expect(state).toMatch(/^bash/);
  expect(state).not.toContain('program');
});
