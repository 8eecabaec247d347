import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { ContainerCreateOptions } from 'dockerode';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { detectEngine } from '../../electron/engines/discovery/detect.ts';
import type { Engine } from '../../electron/engines/engine.ts';
import { thisHost } from '../../electron/lib/host.ts';
import type { Diagnosis } from '../../shared/public/machine.ts';
import { serveAlteredEngine, type Alterations } from './altered-engine.ts';
import { listLabObjectNames, removeLabObjects } from './lab-objects.ts';
import { openEngine } from './open-engine.ts';
import { buildCli, quorate, startQuorate } from './quorate.ts';

const lab = `preflight-${randomBytes(3).toString('hex')}`;
const poll = { timeout: 60_000, interval: 100 };
let engine: Engine;

beforeAll(async () => {
  await buildCli();
  engine = await openEngine();
  expect((await quorate('doctor', '--links')).exitCode).toBe(0);
}, 600_000);
afterEach(() => removeLabObjects(engine, lab));
afterAll(() => engine.close());

async function openAltered(alterations: Alterations) {
  const { environment, createdNames } = await serveAlteredEngine(alterations);
  const run = (...args: readonly string[]) => startQuorate(args, environment).ended;
  return {
    environment,
    run,
    deploy: (recipe: string, nodes = 1) => run('deploy', recipe, '--name', lab, '--nodes', String(nodes)),
    listTestContainers: () => createdNames.filter((name) => name.startsWith('quorate-preflight-')),
  };
}

const exists = async (name = '') =>
  (await promisify(execFile)('docker', ['ps', '--all', '--quiet', '--filter', `name=${name}`])).stdout !== '';

/** Makes every signal fail, unless the container runs without an AppArmor profile. */
function denySignals({ HostConfig: host = {} }: ContainerCreateOptions): void {
  const syscalls = [{ names: ['kill', 'tgkill'], action: 'SCMP_ACT_ERRNO' }];
  if (!host.SecurityOpt.includes('apparmor=unconfined'))
    host.SecurityOpt.push(`seccomp=${JSON.stringify({ defaultAction: 'SCMP_ACT_ALLOW', syscalls })}`);
}

function hideTun({ HostConfig: host = {} }: ContainerCreateOptions): void {
  for (const device of host.Devices ?? []) device.PathOnHost = '/dev/net/tun-is-missing';
}

it('tests an engine in one container, and again only after its kernel has changed', async () => {
  const alterations: Alterations = {};
  const { run, deploy, listTestContainers } = await openAltered(alterations);
  const deployAndDestroy = async () => {
    const { exitCode, stderr } = await deploy('postgres');
    expect([exitCode, (await run('destroy', lab, '--yes')).exitCode], stderr).toEqual([0, 0]);
    return stderr;
  };
  expect(await deployAndDestroy()).toContain('Test the engine');
  expect(await deployAndDestroy()).not.toContain('Test the engine');
  expect(listTestContainers()).toHaveLength(1);
  alterations.properties = { KernelVersion: '9.9.9' };
  expect(await deployAndDestroy()).toContain('signals, the tun device and link faults work');
  expect([listTestContainers().length, await exists(listTestContainers()[0])]).toEqual([2, false]);
});

it('refuses the labs whose nodes could not send signals, until that is fixed', async () => {
  const properties = { SecurityOptions: ['name=apparmor'], OperatingSystem: 'Ubuntu 26.04 LTS' };
  const alterations: Alterations = { onCreate: denySignals, properties };
  const { run, deploy } = await openAltered(alterations);
  const sentence = 'AppArmor does not let the processes in a node signal each other';
  for (const refused of [await deploy('postgres'), await deploy('postgres'), await run('doctor')]) {
    expect(refused).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(sentence) });
    expect(refused.stderr).toContain('--only-upgrade');
  }
  expect(await listLabObjectNames(engine, lab)).toEqual([]);
  const { engine: health } = JSON.parse((await run('doctor', '--json')).stdout) as Diagnosis;
  expect(health.notes).toMatchObject([{ message: expect.stringContaining(sentence), blocksLabs: true }]);
  expect((await deploy('lxd')).exitCode).toBe(0);
  await run('destroy', lab, '--yes');
  alterations.onCreate = undefined;
  expect((await deploy('postgres')).exitCode).toBe(0);
});

it('without a tun device, refuses only virtual switches and delays', async () => {
  const alterations: Alterations = { onCreate: hideTun };
  const { run, deploy, environment } = await openAltered(alterations);
  const experimentFile = join(environment.XDG_STATE_HOME, 'delay.yaml');
  const refusal = { exitCode: 1, stderr: expect.stringMatching(/cannot use \/dev\/net\/tun.*modprobe -a tun/s) };
  expect(await deploy('ovn-raft')).toMatchObject(refusal);
  expect((await deploy('postgres', 2)).exitCode).toBe(0);
  expect(await run('doctor')).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('tun device: no') });
  expect((await run('link', lab, 'node-1', 'node-2', '--loss', '10%')).exitCode).toBe(0);
  await writeFile(experimentFile, 'experiment: Slow\nsteps:\n  - link: [node-1, node-2]\n    delay: 20ms\n');
  const experiment = await run('experiment', lab, experimentFile);
  expect(experiment).toMatchObject({ ...refusal, stdout: '' });
  expect(experiment.stderr).not.toContain('✓');
  expect(await run('link', lab, 'node-1', 'node-2', '--delay', '20ms', '--forecast')).toMatchObject(refusal);
  const delay = () => run('link', lab, 'node-1', 'node-2', '--delay', '20ms');
  expect(await delay()).toMatchObject(refusal);
  alterations.onCreate = undefined;
  expect((await delay()).exitCode).toBe(0);
});

it('explains a deploy that fails although the stored result was good', async () => {
  const alterations: Alterations = {};
  const { run, deploy } = await openAltered(alterations);
  expect((await run('doctor')).stdout).toContain('tun device: yes');
  alterations.onCreate = ({ HostConfig: host = {} }) => void (host.Devices = []);
  expect(await deploy('ovn-raft')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringMatching(/cannot use \/dev\/net\/tun.*modprobe -a tun/s),
  });
  expect(await listLabObjectNames(engine, lab)).toEqual([]);
});

it('refuses virtual switches without packet sockets', async () => {
  const { deploy } = await openAltered({
    onCreate: ({ HostConfig: host = {} }) =>
      void (host.CapAdd = host.CapAdd.filter((name: string) => name !== 'NET_RAW')),
  });
  expect(await deploy('ovn-raft')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringMatching(/cannot open packet sockets.*seccomp/s),
  });
});

it('stores nothing if it is cancelled while the engine does not respond', async () => {
  const alterations: Alterations = {};
  const { environment } = await openAltered(alterations);
  const { child, ended } = startQuorate(['deploy', 'postgres', '--name', lab], environment);
  alterations.onCreate = () => new Promise(() => child.kill('SIGINT'));
  const { exitCode, stderr } = await ended;
  expect([exitCode, stderr]).toEqual([1, expect.not.stringContaining('not tested')]);
  expect(existsSync(join(environment.XDG_STATE_HOME, 'quorate', 'preflight'))).toBe(false);
});

it('explains a link fault that fails although the stored result was good', async () => {
  const alterations: Alterations = {};
  const { run, deploy } = await openAltered(alterations);
  expect((await deploy('postgres', 2)).exitCode).toBe(0);
  alterations.onCreate = ({ HostConfig: host = {} }) => void (host.CapAdd = ['NET_RAW']);
  expect(await run('link', lab, 'node-1', 'node-2', '--loss', '10%')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringMatching(/Partitions and other link faults do not work.*modprobe -a nf_tables/s),
  });
  expect(await engine.sidecars.list(lab)).toEqual([]);
});

it('refuses every lab if a container with the settings of a node cannot start', async () => {
  const { deploy } = await openAltered({
    onCreate: (container) => void (container.Entrypoint = ['/etc/passwd']),
  });
  expect(await deploy('lxd')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringMatching(/Docker does not let nodes start.*permission denied/is),
  });
});

it('deploys if the check cannot run, and does not repeat it', async () => {
  let attempts = 0;
  const { run, deploy } = await openAltered({
    onCreate: (_container, name) => {
      if (!name.startsWith('quorate-preflight-')) return;
      attempts++;
      throw new Error('refused by a plug-in');
    },
  });
  expect(await deploy('postgres')).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('not tested') });
  await run('destroy', lab, '--yes');
  expect([(await deploy('postgres')).exitCode, attempts]).toEqual([0, 1]);
  expect(await run('doctor')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/not tried; .*refused by a plug-in/),
  });
});

it.each([
  ['before', 'created'],
  ['after', 'running'],
])('leaves no container behind if Quorate is killed %s the start of the check', async (_when, status) => {
  const alterations: Alterations = {};
  const { environment, run, listTestContainers } = await openAltered(alterations);
  const { child, ended } = startQuorate(['doctor'], environment);
  const lastRequest = status === 'created' ? '/attach' : '/exec';
  alterations.onRequest = (path) => void (path.includes(lastRequest) && child.kill('SIGKILL'));
  await ended;
  alterations.onRequest = undefined;
  const [name] = listTestContainers();
  // A container that has not started cannot notice that Quorate is gone.
  if (status === 'created') expect((await run('doctor')).stdout).toContain('signals between processes: yes');
  await expect.poll(() => exists(name), poll).toBe(false);
});

it("compares an image's architecture with the engine's", async () => {
  const { environment } = await serveAlteredEngine({ properties: { Arch: 'riscv64' } });
  const foreign = await detectEngine({ ...thisHost(), env: environment });
  const [{ tag = '' } = {}] = await engine.images.list();
  const answers = [engine, foreign.engine].map(async (one) => one?.images.hasOtherArchitecture?.(tag));
  expect(await Promise.all(answers)).toEqual([false, true]);
  expect(await foreign.engine?.images.hasOtherArchitecture?.('quorate/none:1')).toBe(false);
  await foreign.close();
});
