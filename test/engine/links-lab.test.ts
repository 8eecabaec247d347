import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Engine } from '../../electron/engines/engine.ts';
import { listLinkFaultsOfResources } from '../../electron/engines/links.ts';
import { CommandHistory } from '../../electron/core/runs/history/history.ts';
import { listLabLinks, findPartitionSides } from '../../shared/links/reach.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import { removeLabObjects } from './lab-objects.ts';
import { openEngine } from './open-engine.ts';
import { quorateJson, buildCli, inspectWithCli, testStateEnvironment, quorate, startQuorate } from './quorate.ts';
import { expectDownload, getDemoWorkload, type NodeExec } from './tunnels.ts';

const lab = `links-${randomBytes(3).toString('hex')}`;
const nodes = ['node-1', 'node-2', 'node-3'];
const poll = { timeout: 60_000, interval: 500 };
let engine: Engine;

const exec: NodeExec = (node, ...command) => quorate('exec', lab, node, '--', ...command);
const shown = async () => listLinkFaultsOfResources(await engine.list(lab));

/**
 * Pings the workload of node `to` through the tunnel, or the node itself. Returns the shortest round trip in
 * milliseconds, or null.
 */
async function ping(from: number, to: number, network: 'mgmt' | 'tunnel'): Promise<number | null> {
  const found = (await engine.list(lab)).nodes;
  const address = found[to - 1]?.attachedNetworks.find((one) => one.network === `${lab}-mgmt`)?.address ?? '';
  const command = ['ping', '-c', '2', '-i', '0.2', '-w', '2', network === 'tunnel' ? `10.0.0.${to}` : address];
  const { stdout } = await engine.exec(found[from - 1]?.id ?? '', command, { timeoutMs: 30_000 });
  const [, shortest] = / = ([\d.]+)\//.exec(stdout) ?? [];
  return shortest === undefined ? null : Number(shortest);
}

beforeAll(async () => {
  await buildCli();
  engine = await openEngine();
  expect((await quorate('deploy', 'ovn-raft', '--name', lab)).exitCode).toBe(0);
}, 600_000);

afterAll(async () => {
  await removeLabObjects(engine, lab);
  engine.close();
});

it('isolates the leader, also in the tunnels, and still observes it', async () => {
  const [database] = (await inspectWithCli(lab)).databases;
  const leader = (database && getQuorum(database).leader) ?? '';
  const [number, other] = [nodes.indexOf(leader) + 1, leader === 'node-1' ? 2 : 1];
  await quorateJson('partition', lab, '--isolate');
  const view = await inspectWithCli(lab);
  expect(findPartitionSides(listLabLinks(view), nodes)).toContainEqual([leader]);
  expect(view.nodes.map(({ answers }) => answers.answers)).toEqual([true, true, true]);
  expect([await ping(other, number, 'mgmt'), await ping(other, number, 'tunnel')]).toEqual([null, null]);
  await quorateJson('heal', lab);
  await expect.poll(() => ping(other, number, 'tunnel'), poll).not.toBeNull();
});

it('carries bulk TCP between workloads over a delayed link', async () => {
  await quorateJson('link', lab, 'node-1', 'node-2', '--delay', '10');
  await expect.poll(() => ping(1, 2, 'tunnel'), poll).toBeGreaterThanOrEqual(20);
  await expectDownload(exec, getDemoWorkload('node-1'), getDemoWorkload('node-2'), { bytes: 10_000_000 });
  await quorateJson('heal', lab);
});

it('delays frames of the largest MTU, which the networks of earlier labs can have', async ({ skip }) => {
  const { networks, nodes: found } = await engine.list(lab);
  const bridge = `br-${networks.find(({ name }) => name === `${lab}-mgmt`)?.id.slice(0, 12)}`;
  const ports = await readdir(`/sys/class/net/${bridge}/brif`).catch(() => null);
  skip(ports === null || process.getuid?.() !== 0, "needs root, and the lab's bridge on this machine");
  const setMtu = async (mtu: string) => {
    for (const port of [...(ports ?? []), bridge]) await promisify(execFile)('ip', ['link', 'set', port, 'mtu', mtu]);
    for (const node of nodes) await exec(node, 'ip', 'link', 'set', 'eth0', 'mtu', mtu);
  };
  const end = (index: number) => ({
    node: nodes[index] ?? '',
    device: 'eth0',
    address: found[index]?.attachedNetworks.find(({ network }) => network === `${lab}-mgmt`)?.address ?? '',
  });
  await setMtu('65535');
  try {
    await quorateJson('link', lab, 'node-1', 'node-2', '--delay', '10', '--network', 'mgmt');
    await expectDownload(exec, end(0), end(1), { bytes: 16_000_000 });
  } finally {
    await quorateJson('heal', lab);
    await setMtu('1500');
  }
});

it('keeps commands in the history that do the same when a user types them', async () => {
  await quorateJson('link', lab, 'node-1', 'node-2', '--delay', '80', '--one-way');
  const before = await shown();
  await quorateJson('heal', lab);
  const { entries } = await new CommandHistory(`${testStateEnvironment.XDG_STATE_HOME}/quorate/history`).read(lab);
  const [set = [], healed = []] = entries.slice(-2).map(({ rows }) => rows.flatMap(({ lines }) => lines));
  await promisify(execFile)('sh', ['-ec', set.join('\n')]);
  expect(await shown()).toEqual(before);
  await expect.poll(() => ping(1, 2, 'tunnel'), poll).toBeGreaterThanOrEqual(80);
  await promisify(execFile)('sh', ['-ec', healed.join('\n')]);
  expect(await shown()).toEqual([]);
});

it('heals by itself after Quorate has exited', async () => {
  await quorateJson('partition', lab, 'node-1', 'node-2,node-3', '--for', '15s');
  expect(await ping(1, 2, 'mgmt')).toBeNull();
  await expect.poll(() => engine.sidecars.list(lab), poll).toEqual([]);
  expect(await ping(1, 2, 'mgmt')).not.toBeNull();
});

it('shows what acts after Quorate was killed in a change, and heal removes the rest', async () => {
  const { child, ended } = startQuorate(['partition', lab, 'node-1', '--network', 'mgmt']);
  await expect.poll(() => engine.sidecars.list(lab), { ...poll, interval: 10 }).not.toEqual([]);
  child.kill('SIGKILL');
  await ended;
  const agrees = async () => {
    const isCut = (await shown()).some(({ from, to }) => from !== 'node-3' && to !== 'node-3');
    return isCut === ((await ping(1, 2, 'mgmt')) === null);
  };
  await expect.poll(agrees, poll).toBe(true);
  await quorateJson('heal', lab);
  expect(await engine.sidecars.list(lab)).toEqual([]);
});

it('gives a snapshot its faults back, a new member none, and leaves nothing', async () => {
  await quorateJson('link', lab, 'node-1', 'node-3', '--delay', '60', '--network', 'mgmt');
  const saved = await shown();
  const succeeds = async (...words: readonly string[]) =>
    expect(await quorate(...words)).toMatchObject({ exitCode: 0 });
  await succeeds('snapshot', 'take', lab, 'slow');
  await quorateJson('link', lab, 'node-1', 'node-2', '--cut', '--port', '7');
  await succeeds('snapshot', 'restore', lab, 'slow', '--yes');
  expect(await shown()).toEqual(saved);
  expect(await ping(1, 3, 'mgmt')).toBeGreaterThanOrEqual(120);
  await succeeds('member', 'remove', lab, 'node-3', '--yes');
  await succeeds('member', 'add', lab);
  expect([await shown(), await engine.sidecars.list(lab)]).toEqual([[], []]);
  await quorateJson('partition', lab, 'node-1');
  await succeeds('destroy', lab, '--yes');
  expect([await engine.sidecars.list(lab), (await engine.list(lab)).nodes]).toEqual([[], []]);
});
