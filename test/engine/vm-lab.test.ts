import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import type { RemovalReceipt } from '../../shared/model/run.ts';
import { findProcessIds } from './processes.ts';
import { quorateJson, buildCli, inspectWithCli, testStateEnvironment, quorate, startQuorate } from './quorate.ts';
import { expectSecretInNewMember } from './secret-in-new-member.ts';
import { until } from './until.ts';

/**
 * A lab of virtual machines from its deploy to its end, as a user controls it. They are emulated where KVM does not
 * work.
 */
const lab = `vm-${process.pid}`;
const nodes = ['node-1', 'node-2', 'node-3'];
const folder = join(testStateEnvironment.XDG_STATE_HOME, 'quorate', 'machines');

async function run(...words: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await quorate(...words);
  if (exitCode !== 0) throw new Error(`quorate ${words.join(' ')}: ${stderr}`);
  return stdout.trim();
}

const inNode = (node: string, ...words: readonly string[]) => run('exec', lab, node, '--', ...words);

/** Waits until all servers of both databases respond. */
async function healthy(): Promise<void> {
  let seen: unknown = null;
  await until(
    async () => {
      const { databases } = await inspectWithCli(lab);
      seen = databases.map((database) => getQuorum(database).answering);
      return isDeepStrictEqual(seen, [3, 3]) ? true : null;
    },
    () => seen,
    120_000,
  );
}

beforeAll(buildCli);
afterAll(async () => {
  if ((await quorate('inspect', lab)).exitCode === 0) await run('destroy', lab, '--yes');
});

it('deploys OVN on three machines, each with a kernel of its own', { timeout: 600_000 }, async () => {
  // The first deploy also makes the kernel and the disk, which can take longer than `quorate` waits.
  const deployed = await startQuorate([
    'deploy',
    'ovn-raft',
    '--on',
    'vm',
    '--name',
    lab,
    '--set',
    'electionTimer=4000',
  ]).ended;
  expect(deployed).toMatchObject({ exitCode: 0, stdout: `${lab}\n` });
  const isEmulated = (await inNode('node-1', 'cat', '/proc/cmdline')).includes('quorate.emulated');
  expect(deployed.stderr.includes('emulated: slow')).toBe(isEmulated);
  const boots = await Promise.all(nodes.map((node) => inNode(node, 'cat', '/proc/sys/kernel/random/boot_id')));
  expect(new Set([...boots, (await readFile('/proc/sys/kernel/random/boot_id', 'utf8')).trim()]).size).toBe(4);
  const asked = Date.now() / 1000;
  expect(Number(await inNode('node-1', 'sh', '-c', 'sleep 0.3; date +%s'))).toBeGreaterThan(asked - 4);
  await inNode('node-1', 'ping', '-c', '1', '-W', '10', '-I', 'vm1', '10.0.0.3');
});

it('captures at the switch, where there are no filters', async () => {
  const lines = await run('capture', lab, 'all', '--network', 'mgmt', '--list', '--for', '5s');
  expect(lines).toMatch(/node-\d > node-\d +NB Raft +\d+ +append_request: heartbeat/);
  expect(await quorate('capture', lab, 'node-1', 'arp', '--list')).toMatchObject({ exitCode: 2, stdout: '' });
});

it('cuts a machine off and connects it again', async () => {
  await run('cut', lab, 'node-3');
  const { nodes: views } = await inspectWithCli(lab);
  const address = views.find(({ name }) => name === 'node-3')?.addresses[0]?.address ?? '';
  expect((await quorate('exec', lab, 'node-1', '--', 'ping', '-c', '1', '-W', '2', address)).exitCode).toBe(1);
  await run('restore', lab, 'node-3');
  await healthy();
});

it('keeps running when its owner process is killed, and when a machine is killed, that one can be started again', async () => {
  const [owner] = await findProcessIds(folder);
  process.kill(owner ?? expect.fail('the owner does not run'), 'SIGKILL');
  await run('kill', lab, 'node-2');
  await run('start', lab, 'node-2');
  await healthy();
});

it('resumes where it left off after a snapshot is restored', async () => {
  await inNode('node-1', 'sh', '-c', 'echo then >/run/note');
  await run('snapshot', 'take', lab, 'first');
  await inNode('node-1', 'sh', '-c', 'echo later >/run/note; ovn-nbctl ls-add later');
  await run('snapshot', 'restore', lab, 'first');
  await healthy();
  // A file in memory only exists if the machine did not boot.
  expect(await inNode('node-1', 'cat', '/run/note')).toBe('then');
  expect(await inNode('node-1', 'ovn-nbctl', '--timeout=60', 'ls-list')).not.toContain('later');
});

it('is destroyed without leaving a process or a file', async () => {
  const receipts = await quorateJson<readonly { readonly receipt: RemovalReceipt }[]>('destroy', lab, '--yes');
  expect(receipts.map(({ receipt }) => receipt.remained)).toEqual([[]]);
  for (const part of ['nodes', 'networks', 'volumes', 'saved']) expect(await readdir(join(folder, part))).toEqual([]);
  expect((await Promise.all(nodes.map((node) => findProcessIds(`${lab}-${node}`)))).flat()).toEqual([]);
});

it('keeps a secret in the nodes', { timeout: 1_800_000 }, () => expectSecretInNewMember('--on', 'vm'));
