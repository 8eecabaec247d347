import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openEngine } from './open-engine.ts';
import type { Engine } from '../../electron/engines/engine.ts';
import { inspectWithCli, quorate } from './quorate.ts';
import { until } from './until.ts';

const lab = `upgrade-${randomBytes(3).toString('hex')}`;
const online = ['node-1', 'node-2'].map((node) => [node, 'Online', 'Fully operational']);
let engine: Engine;

beforeAll(async () => {
  const build = join(import.meta.dirname, '..', '..', 'electron', 'setup', 'build.mjs');
  await promisify(execFile)(process.execPath, [build]);
  engine = await openEngine();
});
afterAll(async () => {
  await quorate('destroy', lab, '--yes');
  const { nodes, networks } = await engine.list(lab);
  const left = [
    ...nodes.map(({ name }) => name),
    ...networks.map(({ name }) => name),
    ...(await engine.volumes.list(lab)),
  ];
  engine.close();
  expect(left).toEqual([]);
});

it('an upgrade of Incus, member by member, shows which ones are Blocked', { timeout: 400_000 }, async () => {
  expect(await quorate('deploy', 'incus', '--name', lab, '--nodes', '2')).toMatchObject({ exitCode: 0 });
  expect(await engine.volumes.list(lab)).toEqual([`${lab}-node-1-data`, `${lab}-node-2-data`]);
  await quorate('exec', lab, 'node-1', '--', 'incus', 'config', 'set', 'user.kept', 'yes');

  const first = await quorate('do', lab, 'upgrade', 'node-2', '--yes');
  expect(first).toMatchObject({ exitCode: 0 });
  expect(first.stdout).toContain('Wait for other cluster nodes to upgrade their versions');
  await shows(
    ['node-1', 'Blocked', 'Needs updating to newer version'],
    ['node-2', 'Online', 'Waits for the upgrade of the others'],
  );

  const second = await quorate('do', lab, 'upgrade', 'node-1', '--yes');
  expect(second).toMatchObject({ exitCode: 0 });
  const ready = await quorate('exec', lab, 'node-2', '--', 'incus', 'admin', 'waitready', '--timeout=90');
  expect(ready).toMatchObject({ exitCode: 0 });
  const kept = await quorate('exec', lab, 'node-2', '--', 'incus', 'config', 'get', 'user.kept');
  expect(kept.stdout).toBe('yes\n');
  await shows(...online);
});

it('finishing a lab replaces lost containers with the right version, but not those of removed members', async () => {
  const version = async () => (await quorate('exec', lab, 'node-1', '--', 'incus', '--version')).stdout;
  const before = await version();
  for (const { id } of (await engine.list(lab)).nodes) await engine.nodes.remove(id, { keepVolumes: true });
  expect(await quorate('finish', lab)).toMatchObject({ exitCode: 0 });
  expect(await version()).toBe(before);
  await shows(...online);

  // This is the state after a backend was killed while it removed node-2.
  const removed = await quorate('exec', lab, 'node-1', '--', 'incus', 'cluster', 'remove', 'node-2', '--yes');
  expect(removed).toMatchObject({ exitCode: 0 });
  const { nodes } = await engine.list(lab);
  for (const { id, node } of nodes)
    await (node === 'node-2' ? engine.nodes.remove(id, { keepVolumes: true }) : engine.nodes.stop(id, 10));
  expect(await engine.volumes.list(lab)).toContain(`${lab}-node-2-data`);
  expect(await quorate('finish', lab)).toMatchObject({ exitCode: 0 });
  await shows(['node-1', 'Online', 'Fully operational']);
  expect((await engine.list(lab)).nodes.map(({ node }) => node)).toEqual(['node-1']);
}, 200_000);

/**
 * Waits until `inspect` shows these members with status and message, because a busy machine may not respond in time.
 */
async function shows(...members: readonly (readonly string[])[]): Promise<void> {
  let last: unknown = null;
  await until(
    async () => {
      last = (await inspectWithCli(lab)).members.map(({ name, status, message }) => [name, status, message]);
      return JSON.stringify(last) === JSON.stringify(members) ? true : null;
    },
    () => last,
    60_000,
  );
}
