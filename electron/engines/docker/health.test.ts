import { expect, it } from 'vitest';
import type { DockerApi } from './api.ts';
import { readEngineFacts } from './health.ts';
import { detectSelinuxProblems } from './system-problems.ts';

/** Security options as reported by Docker 26.1 on Debian 13 and by Docker 20.10 without AppArmor. */
const answers = (options: readonly string[] | null): DockerApi =>
  ({
    json: ({ path }: { readonly path: string }) =>
      Promise.resolve(
        path === '/version'
          ? { Version: '26.1.5', ApiVersion: '1.45', Components: [{ Name: 'Engine' }] }
          : { NCPU: 2, MemTotal: 3_122_659_328, SecurityOptions: options },
      ),
  }) as unknown as DockerApi;

it.each([
  [['name=apparmor', 'name=seccomp,profile=builtin', 'name=cgroupns'], true],
  [['name=seccomp,profile=default'], undefined],
  [null, undefined],
])('reports whether the engine uses AppArmor, given the options %o', async (options, appArmor) => {
  const { health } = await readEngineFacts(answers(options), { triedAddresses: [], isLocal: false });
  expect(health).toMatchObject({ state: 'ready', engine: 'docker', cores: 2, memoryMiB: 2978 });
  expect(health.appArmor).toBe(appArmor);
});

it.each([
  [{ ApiVersion: '1.41', MinAPIVersion: '1.12' }, '1.41'],
  [{ ApiVersion: '1.52', MinAPIVersion: '1.44' }, '1.44'],
  [{ ApiVersion: '1.60', MinAPIVersion: '1.48' }, '1.48'],
])('agrees on an API version with an engine that says %o', async (version, expected) => {
  const asked: string[] = [];
  const json = <T>({ path }: { readonly path: string }) => {
    asked.push(path);
    return Promise.resolve((path === '/version' ? { Version: '1', ...version } : { NCPU: 1, MemTotal: 0 }) as T);
  };
  expect((await readEngineFacts({ json }, { triedAddresses: [], isLocal: false })).apiVersion).toBe(expected);
  expect(asked).toEqual(['/version', `/v${expected}/info`]);
});

it.each([
  [-3_600_000, "The clock of Docker is 1 h behind this computer's."],
  [300_000, "The clock of Docker is 5 min ahead of this computer's."],
  [30_000, undefined],
  [0, undefined],
])('measures a clock that is %i ms ahead, and notes a large difference', async (offsetMs, message) => {
  const json = <T>() => Promise.resolve({ SystemTime: new Date(Date.now() + offsetMs).toISOString() } as T);
  const { health } = await readEngineFacts({ json }, { triedAddresses: [], isLocal: false });
  expect(Math.round((health.clockOffsetMs ?? 0) / 30_000)).toBe(offsetMs / 30_000);
  expect(health.notes?.[0]?.message).toBe(message);
});

const lacks = (value: string | null, enforce = '1') =>
  detectSelinuxProblems((file) => Promise.resolve(file === 'enforce' ? enforce : value));

it('reports that SELinux keeps devices from containers, with the command that allows them', async () => {
  expect(await lacks('0 0')).toMatchObject([
    { missingAbilities: ['tun', 'delay'], fix: 'sudo setsebool -P container_use_devices=true' },
  ]);
  expect(await lacks('1 1')).toEqual([]);
  expect(await lacks(null)).toEqual([]);
});

it('reports nothing while SELinux is permissive', async () => {
  expect(await lacks('0 0', '0')).toEqual([]);
});
