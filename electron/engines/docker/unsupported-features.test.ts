import { expect, it } from 'vitest';
import { readEngineFacts } from './health.ts';
import { listUnsupportedFeatures, findTunProblem } from './unsupported-features.ts';
import { assertEngineSupports } from '../unsupported-features.ts';

const crun = 'crun version 1.21\ncommit: 10269840';
const podman = (cgroupVersion: string, cgroupControllers: readonly string[], runtime = crun) => ({
  host: { cgroupVersion, cgroupControllers, ociRuntime: { version: runtime } },
});
const all = ['cpu', 'memory', 'pids'];

/** @param own what Podman's own API says; null for Docker */
function read(info: object, own: object | null) {
  const version = { Version: '1', ApiVersion: '1.41', Components: [{ Name: own ? 'Podman Engine' : 'Engine' }] };
  const json = <T>({ path }: { readonly path: string }) =>
    Promise.resolve((path === '/version' ? version : path.includes('libpod') ? own : info) as T);
  return readEngineFacts({ json }, { triedAddresses: [], isLocal: false });
}

const withoutCgroups = ['pause', 'memory-limit', 'process-limit', 'containers'];

it.each([
  ['Docker', { CgroupDriver: 'systemd', MemoryLimit: true, PidsLimit: true }, null, []],
  ['Docker without a memory controller', { MemoryLimit: false, PidsLimit: true }, null, ['memory-limit']],
  ['rootless Docker on cgroup v1', { SecurityOptions: ['name=rootless'], CgroupDriver: 'none' }, null, withoutCgroups],
  ['Podman, whatever it says in the words of Docker', { MemoryLimit: false }, podman('v2', all), []],
  ['rootless Podman', { Rootless: true }, podman('v2', all), ['containers']],
  [
    'the same without controllers',
    { Rootless: true },
    podman('v2', []),
    ['memory-limit', 'process-limit', 'containers'],
  ],
  ['rootless Podman 4.3 on cgroup v1', { Rootless: true, MemoryLimit: true }, podman('v1', []), withoutCgroups],
  ['Podman with runc 1.1', {}, podman('v1', all, 'runc version 1.1.5+ds1\nspec: 1.0.2-dev'), []],
  ['Podman with runc 1.3', {}, podman('v1', all, 'runc version 1.3.6+ds1\nspec: 1.2.1'), ['net-settings']],
  ['Podman with runc 1.4', {}, podman('v1', all, 'runc version 1.4.0\nspec: 1.3.0'), ['net-settings']],
])('knows what is beyond %s, and says so in its health', async (_name, info, own, abilities) => {
  const { unsupportedFeatures, health } = await read(info, own);
  expect(unsupportedFeatures.flatMap((lack) => lack.missingAbilities)).toEqual(abilities);
  expect((health.notes ?? []).map(({ message }) => message)).toEqual(unsupportedFeatures.map(({ message }) => message));
});

it('refuses only what is lacking, with the reason and the fix', async () => {
  const able = { hasCgroups: true, limitsMemory: true, limitsProcesses: true, runtimeVersion: crun };
  const lacks = listUnsupportedFeatures({
    engineTitle: 'Podman',
    rootless: true,
    ...able,
    tunProblem: await findTunProblem('/dev/net/no-such-device'),
  });
  const engine = { traits: { unsupportedFeatures: lacks } } as const;
  expect(() => assertEngineSupports(engine, ['pause', 'net-admin'])).not.toThrow();
  expect(() => assertEngineSupports(engine, ['networks'])).toThrow(
    expect.objectContaining({
      code: 'engine/refused',
      message: expect.stringContaining('/dev/net/tun, which does not exist'),
      fix: '`sudo modprobe tun`',
    }),
  );
});
