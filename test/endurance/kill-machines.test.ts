import { mkdtempSync, rmSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { findProcessIds } from '../engine/processes.ts';
import { buildCli, startQuorate } from '../engine/quorate.ts';
import { until } from '../engine/until.ts';

/** With an owner process of its own, since that is killed. */
const environment = { XDG_STATE_HOME: mkdtempSync(join(tmpdir(), 'kill-vm-')) };
const folder = join(environment.XDG_STATE_HOME, 'quorate', 'machines');
const lab = `kill-vm-${process.pid}`;
const machines = () => findProcessIds(`${lab}-node-1`);

async function run(...words: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await startQuorate(words, environment).ended;
  expect(exitCode, `quorate ${words.join(' ')}\n${stderr}`).toBe(0);
  return stdout;
}

/** By what the deploy has printed so far. */
const moments = {
  'after the networks': async (printed: string) => / 2\/\d+ /.test(printed),
  'while the machine boots': async () => (await machines()).length > 0,
  'while the cluster forms': async (printed: string) => / 3\/\d+ /.test(printed),
};

const all = [
  ['the backend', 'after the networks'],
  ['the backend', 'while the machine boots'],
  ['the backend', 'while the cluster forms'],
  ['the owner', 'after the networks'],
  ['the owner', 'while the machine boots'],
  ['the owner', 'while the cluster forms'],
  ['the machine', 'while the machine boots'],
  ['the machine', 'while the cluster forms'],
] as const;

beforeAll(buildCli);
afterAll(() => rmSync(environment.XDG_STATE_HOME, { recursive: true }));

test.for(all)(
  'a deploy can be finished and destroyed if %s is killed %s',
  { timeout: 600_000 },
  async ([victim, moment]) => {
    const { child, ended } = startQuorate(
      ['deploy', 'ovn-raft', '--on', 'vm', '--nodes', '1', '--name', lab, '--keep'],
      environment,
    );
    let printed = '';
    child.stderr.on('data', (bytes: Buffer) => (printed += bytes.toString()));
    try {
      await until(
        async () => ((await moments[moment](printed)) ? true : null),
        () => printed,
        300_000,
      );
      const [pid] =
        victim === 'the backend' ? [child.pid] : await (victim === 'the owner' ? findProcessIds(folder) : machines());
      process.kill(pid ?? expect.fail(`${victim} does not run`), 'SIGKILL');
      await ended;
      await run('finish', lab);
      await run('exec', lab, 'node-1', '--', 'ovn-nbctl', '--timeout=30', 'ls-add', 'written');
    } finally {
      await run('destroy', lab, '--yes');
    }
    for (const part of ['nodes', 'networks', 'volumes', 'saved']) expect(await readdir(join(folder, part))).toEqual([]);
    expect(await machines()).toEqual([]);
  },
);

test('the owner ends with the last lab, and removes its socket', async () => {
  await until(
    async () => ((await findProcessIds(folder)).length === 0 ? true : null),
    () => 'it still runs',
    30_000,
  );
  expect(await readdir(folder)).not.toContain('docker.sock');
});
