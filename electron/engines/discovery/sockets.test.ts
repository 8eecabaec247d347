import { createHash } from 'node:crypto';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { getDockerCliCommand, readProxyBuildArguments } from './contexts.ts';
import type { HostEnvironment } from '../../lib/host.ts';
import { findEngineCandidates, findTargetCandidates } from './sockets.ts';

describe('findSockets', () => {
  let home = '';
  const host = (change: Partial<HostEnvironment> = {}): HostEnvironment => ({
    platform: 'linux',
    env: {},
    home,
    uid: 1000,
    ...change,
  });
  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'quorate-test-'));
  });
  afterEach(() => rm(home, { recursive: true }));

  /** Makes this Docker's current context. @param certificates files beside it */
  const context = async (name: string, url: string, certificates: readonly string[] = []) => {
    const id = createHash('sha256').update(name).digest('hex');
    const [meta, tls] = ['meta', 'tls'].map((part) => join(home, '.docker', 'contexts', part, id)) as [string, string];
    await mkdir(meta, { recursive: true });
    await writeFile(join(meta, 'meta.json'), JSON.stringify({ Name: name, Endpoints: { docker: { Host: url } } }));
    await writeFile(join(home, '.docker', 'config.json'), JSON.stringify({ currentContext: name }));
    if (certificates.length > 0) await mkdir(join(tls, 'docker'), { recursive: true });
    for (const file of certificates) await writeFile(join(tls, 'docker', file), `content of ${file}`);
  };
  const places = async (change?: Partial<HostEnvironment>) =>
    (await findEngineCandidates(host(change))).candidates.map(
      ({ targetName, displayAddress }) => `${targetName} ${displayAddress.replace(home, '~')}`,
    );

  it('tries Docker before Podman, and engines of the system before those of the user', async () => {
    expect(await places()).toEqual([
      'docker /var/run/docker.sock',
      'rootless /run/user/1000/docker.sock',
      'desktop-linux ~/.docker/desktop/docker.sock',
      'desktop-linux ~/.docker/run/docker.sock',
      'rancher-desktop ~/.rd/docker.sock',
      'colima ~/.colima/default/docker.sock',
      'colima ~/.config/colima/default/docker.sock',
      'podman /run/podman/podman.sock',
      'podman /run/user/1000/podman/podman.sock',
    ]);
  });

  it('knows the sockets of macOS and Windows', async () => {
    const mac = await places({ platform: 'darwin', env: { TMPDIR: '/var/folders/x/T/' } });
    expect(mac[0]).toBe('desktop-linux ~/.docker/run/docker.sock');
    expect(mac).toContain('orbstack ~/.orbstack/run/docker.sock');
    expect(mac).toContain('podman /var/folders/x/T/podman/podman-machine-default-api.sock');
    expect((await places({ platform: 'win32' }))[0]).toBe('docker //./pipe/docker_engine');
  });

  it.each([
    ['unix:///tmp/own.sock', { socketPath: '/tmp/own.sock' }],
    ['tcp://far', { host: 'far', port: 2375 }],
    ['tcp://far:80', { host: 'far', port: 80 }],
    ['tcp://[fd00::1]:2375', { host: 'fd00::1', port: 2375 }],
    ['ssh://me@far:2222', { ssh: { host: 'far', port: 2222, user: 'me' } }],
    ['ssh://far/run/podman.sock', { ssh: { host: 'far', socketPath: '/run/podman.sock' } }],
  ])('tries only DOCKER_HOST=%s if it is set', async (DOCKER_HOST, endpoint) => {
    const { candidates, isExplicit } = await findEngineCandidates(host({ env: { DOCKER_HOST } }));
    expect([candidates.map((one) => one.endpoint), isExplicit]).toEqual([[endpoint], true]);
  });

  it('refuses an address that it cannot read, without showing its password', async () => {
    const { candidates, settingErrors } = await findEngineCandidates(
      host({ env: { DOCKER_HOST: 'ftp://me:secret@far' } }),
    );
    expect(candidates).toEqual([]);
    expect(settingErrors).toEqual([expect.stringMatching(/^DOCKER_HOST ftp:\/\/me@far: must be unix:/)]);
  });

  it('uses the certificates that the variables name', async () => {
    await writeFile(join(home, 'ca.pem'), 'the authority');
    const env = { DOCKER_HOST: 'tcp://far', DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: home };
    const { candidates } = await findEngineCandidates(host({ env }));
    expect(candidates[0]?.endpoint).toEqual({ host: 'far', port: 2376, tls: { ca: 'the authority' } });
  });

  it("tries the engine of Docker's current context first, with its certificates", async () => {
    await context('own', 'unix:///run/user/1000/own.sock');
    expect((await places())[0]).toBe('own /run/user/1000/own.sock');
    await context('far', 'tcp://far:2376', ['ca.pem', 'cert.pem', 'key.pem']);
    const tls = { ca: 'content of ca.pem', cert: 'content of cert.pem', key: 'content of key.pem' };
    expect((await findEngineCandidates(host())).candidates[0]).toMatchObject({
      targetName: 'far',
      endpoint: { host: 'far', port: 2376, tls },
    });
    expect((await findTargetCandidates(host(), 'own')).candidates[0]?.displayAddress).toBe('/run/user/1000/own.sock');
    expect((await findTargetCandidates(host(), 'none')).settingErrors).toEqual([
      'Docker context none: has no endpoint',
    ]);
  });

  it('tries only the engine in QUORATE_ENGINE, and refuses unknown ones', async () => {
    const podman = await findEngineCandidates(host({ env: { QUORATE_ENGINE: 'podman', DOCKER_HOST: 'tcp://far' } }));
    expect(podman.candidates.map(({ kind }) => kind)).toEqual(['podman', 'podman']);
    expect((await findEngineCandidates(host({ env: { QUORATE_ENGINE: 'lxc' } }))).settingErrors).toEqual([
      'QUORATE_ENGINE=lxc: must be docker or podman',
    ]);
  });

  it('names the command that reaches an engine', async () => {
    const command = (address: string, place: string, env = {}) => getDockerCliCommand(host({ env }), address, place);
    expect(await command('/var/run/docker.sock', 'docker')).toBe('docker');
    expect(await command('/run/own.sock', 'docker')).toBe('docker --host unix:///run/own.sock');
    expect(await command('/run/own.sock', 'docker', { DOCKER_HOST: 'unix:///run/own.sock' })).toBe('docker');
    await context('far', 'ssh://me@far');
    expect(await command('ssh://me@far', 'far')).toBe('docker');
    expect(await command('/var/run/docker.sock', 'docker')).toBe('docker --host unix:///var/run/docker.sock');
    await writeFile(join(home, '.docker', 'config.json'), '{}');
    expect(await command('ssh://me@far', 'far')).toBe('docker --context far');
  });

  it("reads the proxies for image builds as Docker's command line does", async () => {
    const file = join(home, 'config.json');
    const env = { DOCKER_CONFIG: home };
    expect(await readProxyBuildArguments(host({ env }), '/var/run/docker.sock')).toEqual({});
    const proxies = { default: { httpProxy: 'http://p:1', noProxy: '' }, 'tcp://far:2375': { httpsProxy: 'http://q' } };
    await writeFile(file, JSON.stringify({ proxies }));
    expect(await readProxyBuildArguments(host({ env }), '/var/run/docker.sock')).toEqual({
      HTTP_PROXY: 'http://p:1',
      http_proxy: 'http://p:1',
    });
    expect(Object.keys(await readProxyBuildArguments(host({ env }), 'tcp://far:2375'))).toEqual([
      'HTTPS_PROXY',
      'https_proxy',
    ]);
  });
});
