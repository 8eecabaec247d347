import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { PreflightCheck } from '../../../../shared/model/engine.ts';
import { readEngineFacts } from '../health.ts';
import { PreflightStore } from './store.ts';

let folder = '';
beforeEach(async () => void (folder = await mkdtemp(join(tmpdir(), 'quorate-preflight-'))));
afterEach(async () => {
  vi.useRealTimers();
  await rm(folder, { recursive: true });
});

const ubuntu = {
  Version: '28.5.2',
  ID: 'a',
  Name: 'far',
  KernelVersion: '7.0.0-41-generic',
  OperatingSystem: 'Ubuntu 26.04 LTS',
  SecurityOptions: ['name=apparmor'],
};
const wsl = { ...ubuntu, KernelVersion: '5.15.167.4-microsoft-standard-WSL2', SecurityOptions: [] };

/** Reads the facts of a local engine that gives this response for both its version and its properties. */
const read = (response: object, preflightStore = new PreflightStore(folder), isLocal = true) =>
  readEngineFacts({ json: <T>() => Promise.resolve(response as T) }, { triedAddresses: [], isLocal, preflightStore });

async function readAfter(response: object, checks: readonly PreflightCheck[], isLocal = true) {
  await new PreflightStore(folder).write(await read(response), { checks, image: 'net' });
  return read(response, undefined, isLocal);
}

const failed = (ability: PreflightCheck['ability'], why = 'denied') =>
  ({ ability, works: false, why }) as PreflightCheck;

describe('a stored result', () => {
  it.each([
    { Version: '29.10.1' },
    { KernelVersion: '7.0.0-42-generic' },
    { Components: [{ Name: 'runc', Version: '1.4.1' }] },
    { SecurityOptions: [] },
    { ID: 'another' },
  ])('no longer counts after the change %j', async (change) => {
    expect((await readAfter(ubuntu, [failed('signal')])).preflight).not.toBeNull();
    expect(await read({ ...ubuntu, ...change })).toMatchObject({ preflight: null, unsupportedFeatures: [] });
  });

  it('of a check that could not run blocks nothing, and counts for a day', async () => {
    await new PreflightStore(folder).write(await read(ubuntu), { checks: [], whyNotRun: 'Timed out.', image: 'net' });
    expect(await read(ubuntu)).toMatchObject({ preflight: { whyNotRun: 'Timed out.' }, unsupportedFeatures: [] });
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 25 * 3_600_000 });
    expect((await read(ubuntu)).preflight).toBeNull();
  });

  it('is noticed by a process that watches the store', async () => {
    const onChange = vi.fn();
    onTestFinished(new PreflightStore(folder).watch(onChange));
    await readAfter(ubuntu, [failed('signal')]);
    await vi.waitFor(() => expect(onChange).toHaveBeenCalled(), { timeout: 10_000 });
  });

  it('counts as missing if its file is damaged', async () => {
    await readAfter(ubuntu, [failed('signal')]);
    const [name = ''] = await readdir(join(folder, 'preflight'));
    await writeFile(join(folder, 'preflight', name), '{"version":1,');
    expect((await read(ubuntu)).preflight).toBeNull();
  });

  it('counts in this process if it cannot be written', async () => {
    await writeFile(join(folder, 'preflight'), '');
    const store = new PreflightStore(folder);
    await store.write(await read(ubuntu), { checks: [failed('signal')], image: 'net' });
    expect((await read(ubuntu, store)).unsupportedFeatures).toMatchObject([{ missingAbilities: ['signals'] }]);
  });
});

describe('a failure', () => {
  const upgrade = 'sudo apt-get update && sudo apt-get install --only-upgrade';
  const confined = [failed('signal'), { ability: 'unconfined-signal', works: true } as const];
  const oldKernel = { ...ubuntu, KernelVersion: '5.15.0-91-generic' };
  const desktop = { ...ubuntu, OperatingSystem: 'Docker Desktop', SecurityOptions: [] };

  it.each<[object, readonly PreflightCheck[], readonly string[], string]>([
    [ubuntu, confined, ['confined-signals'], `${upgrade} docker.io`],
    [
      { ...ubuntu, Platform: { Name: 'Docker Engine - Community' } },
      confined,
      ['confined-signals'],
      `${upgrade} docker-ce`,
    ],
    [{ ...ubuntu, OperatingSystem: 'openSUSE Tumbleweed' }, confined, ['confined-signals'], ''],
    [ubuntu, [failed('signal'), failed('unconfined-signal')], ['signals'], ''],
    [ubuntu, [failed('start')], ['nodes'], ''],
    [ubuntu, [failed('tun', 'No such device'), failed('delay')], ['tun', 'delay'], 'sudo modprobe -a tun'],
    [
      { ...ubuntu, Name: 'colima-work' },
      [failed('tun')],
      ['tun', 'delay'],
      'colima ssh --profile work -- sudo modprobe -a tun',
    ],
    [desktop, [failed('tun')], ['tun', 'delay'], 'docker desktop update'],
    [
      { ...ubuntu, SecurityOptions: ['name=selinux'] },
      [failed('tun', 'cannot create /dev/net/tun: Permission denied')],
      ['tun', 'delay'],
      'sudo setsebool -P container_use_devices=true',
    ],
    [
      { ...oldKernel, OperatingSystem: 'Ubuntu 22.04.4 LTS' },
      [failed('delay')],
      ['delay'],
      'sudo apt-get install linux-generic-hwe-22.04',
    ],
    [
      ubuntu,
      [failed('drop'), failed('delay')],
      ['drop', 'delay'],
      'sudo modprobe -a nf_tables sch_ingress cls_bpf act_mirred',
    ],
    [desktop, [failed('capture')], ['capture'], 'docker desktop update'],
    [
      ubuntu,
      [failed('packet-socket', 'Operation not permitted'), failed('delay'), failed('capture')],
      ['net-raw', 'drop', 'delay', 'capture'],
      '',
    ],
  ])('on %j becomes one note with the fix (%#)', async (response, checks, missingAbilities, fix) => {
    const { unsupportedFeatures, health } = await readAfter(response, checks);
    expect(unsupportedFeatures).toMatchObject([{ missingAbilities, fix }]);
    expect(health.notes).toMatchObject([{ fix, why: expect.stringMatching(/\w.*\.$/), detail: checks[0]?.why }]);
  });

  it('of signals names the Docker that corrects it, unless the engine is that new', async () => {
    const { health } = await readAfter(ubuntu, confined);
    expect(health.message).toBe('Docker 28.5.2 responds, but needs a fix.');
    expect(health.notes).toMatchObject([{ why: expect.stringContaining('29.10.1'), blocksLabs: true }]);
    expect((await readAfter({ ...ubuntu, Version: '29.9.0' }, confined)).health.notes?.[0]?.why).toContain('29.10.1');
    expect((await readAfter({ ...ubuntu, Version: '29.10.1' }, confined)).health.notes?.[0]?.why).not.toContain(
      '29.10',
    );
  });

  it('of a feature leaves the engine ready, and names a remote machine', async () => {
    const { health } = await readAfter(ubuntu, [failed('tun')], /* isLocal */ false);
    expect(health.message).toBe('Docker 28.5.2 is ready.');
    expect(health.notes?.[0]?.why).toContain('Run the command on far.');
  });

  it('is not repeated if the system has shown the problem already', async () => {
    expect((await readAfter(wsl, [failed('delay')])).health.notes).toHaveLength(1);
  });
});

describe('without a container', () => {
  const snap = { ...ubuntu, DockerRootDir: '/var/snap/docker/common/var-lib-docker' };

  it.each<[object, readonly string[], RegExp]>([
    [snap, ['nodes'], /^sudo snap disable docker && /],
    [{ ...ubuntu, OSType: 'windows', MemoryLimit: false }, ['networks', 'nodes', 'downloads'], /engine use linux$/],
    [wsl, ['delay'], /^wsl(\.exe)? --update$/],
    [{ ...wsl, KernelVersion: '5.10.16.3-microsoft-standard-WSL2' }, ['drop', 'delay'], /--update$/],
  ])('%j is known to lack %j', async (response, missingAbilities, fix) => {
    expect((await read(response)).unsupportedFeatures).toMatchObject([
      { missingAbilities, fix: expect.stringMatching(fix) },
    ]);
  });

  it.each([
    { ...snap, SecurityOptions: [] },
    { ...wsl, KernelVersion: '6.6.87.2-microsoft-standard-WSL2' },
    { ...ubuntu, KernelVersion: '5.14.0-503.el9.x86_64' },
  ])('%j is not suspected', async (response) => {
    expect((await read(response)).unsupportedFeatures).toEqual([]);
  });
});
