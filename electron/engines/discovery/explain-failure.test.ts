import { describe, expect, it } from 'vitest';
import type { HostEnvironment } from '../../lib/host.ts';
import { explainDiscoveryFailure } from './explain-failure.ts';
import { listKnownSockets } from './known-sockets.ts';
import type { EngineProbeFailure } from './probe.ts';

interface Computer {
  readonly platform: NodeJS.Platform;
  /** The paths of all files, with the content after `=` if it matters. */
  readonly files?: readonly string[];
  readonly env?: HostEnvironment['env'];
  /** The address that is tried before the default sockets. */
  readonly first?: Partial<EngineProbeFailure>;
}

/** Explains a search in which no default socket exists. */
function explain({ platform, files = [], env = {}, first }: Computer) {
  const host = { platform, env: { PATH: '/bin', ...env }, home: '/home/me', uid: 1000 };
  const missing = { kind: 'docker', outcome: 'none', reason: 'no such file', displayAddress: '' } as const;
  const defaults = listKnownSockets(host).map(({ kind, path }) => ({ ...missing, kind, displayAddress: path }));
  const listBelow = (folder: string) =>
    files.filter((file) => file.startsWith(`${folder}/`)).map((file) => file.slice(folder.length).split('/')[1] ?? '');
  return explainDiscoveryFailure(host, [...(first === undefined ? [] : [{ ...missing, ...first }]), ...defaults], [], {
    exists: async (path) => files.includes(path) || listBelow(path).length > 0,
    read: async (path) => files.find((file) => file.startsWith(`${path}=`))?.slice(path.length + 1) ?? '',
    list: async (folder) => listBelow(folder),
  });
}

const machines = '/home/me/.config/containers/podman/machine';

describe('with an engine that is stopped', () => {
  it.each([
    ['darwin', ['/Applications/Docker.app'], 'Docker Desktop', 'open -a Docker'],
    ['darwin', ['/Applications/OrbStack.app'], 'OrbStack', 'orb start'],
    ['darwin', ['/Applications/Rancher Desktop.app'], 'Rancher Desktop', "open -a 'Rancher Desktop'"],
    ['darwin', ['/opt/homebrew/bin/colima'], 'Colima', 'colima start'],
    ['darwin', ['/opt/podman/bin/podman'], 'Podman', 'podman machine init --now'],
    ['darwin', ['/bin/podman', `${machines}/applehv/podman-machine-default.json`], 'Podman', 'podman machine start'],
    ['win32', ['/bin/podman.exe', `${machines}/wsl/work.json`], 'Podman', 'podman machine start work'],
    ['win32', ['C:/Program Files/Docker/Docker/Docker Desktop.exe'], 'Docker Desktop', 'docker desktop start'],
    ['win32', ['C:/Program Files/Rancher Desktop'], 'Rancher Desktop', 'rdctl start'],
    ['linux', ['/usr/sbin/dockerd', '/run/systemd/system'], 'Docker', 'sudo systemctl start docker'],
    ['linux', ['/bin/dockerd', '/run/openrc'], 'Docker', 'sudo rc-service docker start'],
    ['linux', ['/bin/dockerd'], 'Docker', 'sudo service docker start'],
    ['linux', ['/snap/docker/current'], 'Docker', 'sudo snap start docker'],
    ['linux', ['/opt/docker-desktop'], 'Docker Desktop', 'systemctl --user start docker-desktop'],
    [
      'linux',
      ['/bin/dockerd', '/home/me/.config/systemd/user/docker.service'],
      'Rootless Docker',
      'systemctl --user start docker',
    ],
  ] as const)('on %s with %j, says how to start %s', async (platform, files, title, fix) => {
    const health = await explain({ platform, files });
    expect([health.fix, health.message]).toEqual([fix, expect.stringContaining(`. ${title} is installed.`)]);
  });

  it("does not advise starting Docker's snap if AppArmor confines it", async () => {
    const snap = [
      '/snap/docker/current',
      '/sys/module/apparmor/parameters/enabled=Y\n',
      '/etc/os-release=ID_LIKE=debian',
    ];
    expect(await explain({ platform: 'linux', files: snap })).toMatchObject({
      message: expect.stringContaining("Docker's snap is installed, but cannot start nodes."),
      fix: 'sudo apt-get install docker.io',
    });
  });

  const files = ['/Applications/Docker.app', '/Applications/OrbStack.app', '/home/me/.colima'];

  it('prefers the program of the current context, with its profile', async () => {
    const first = { displayAddress: '/home/me/.colima/dev/docker.sock', isChosen: true } as const;
    expect((await explain({ platform: 'darwin', files, first })).fix).toBe('colima start --profile dev');
  });

  it('prefers a program whose socket exists', async () => {
    const first = { displayAddress: '/home/me/.orbstack/run/docker.sock', outcome: 'silent' } as const;
    expect(await explain({ platform: 'darwin', files, first })).toMatchObject({ state: 'stopped', fix: 'orb start' });
  });

  it('ignores the context of a program that was uninstalled', async () => {
    const first = { displayAddress: '/home/me/.rd/docker.sock', isChosen: true } as const;
    expect((await explain({ platform: 'darwin', files, first })).fix).toBe('open -a Docker');
  });

  it.each([
    ['DOCKER_HOST', '/tmp/none.sock', 'unset DOCKER_HOST'],
    ['CONTAINER_HOST', '/tmp/none.sock', 'unset CONTAINER_HOST'],
    ['DOCKER_HOST', '/home/me/.docker/run/docker.sock', 'open -a Docker'],
    ['DOCKER_HOST', '/home/me/.colima/dev/docker.sock', 'colima start --profile dev'],
  ])('if %s names the missing socket %s, advises `%s`', async (variable, displayAddress, fix) => {
    const env = { [variable]: `unix://${displayAddress}` };
    const first = { displayAddress, isChosen: true } as const;
    expect((await explain({ platform: 'darwin', files, env, first })).fix).toBe(fix);
  });

  it('starts nothing here for an engine on another machine', async () => {
    const first = { displayAddress: 'tcp://far:2376', outcome: 'silent', isChosen: true } as const;
    const { fix, message } = await explain({ platform: 'darwin', files, first });
    expect([fix, message]).toEqual(['', expect.stringContaining('on that machine')]);
  });
});

describe('without an engine', () => {
  it.each([
    ['ID=debian\nVERSION_ID="12"', 'sudo apt-get install docker.io'],
    ['ID=debian\nVERSION_ID="13"', 'sudo apt-get install docker.io docker-cli'],
    // Debian's next release has no number yet.
    ['ID=debian', 'sudo apt-get install docker.io docker-cli'],
    ['VERSION_ID="24.04"\nID=ubuntu\nID_LIKE=debian', 'sudo apt-get install docker.io'],
    ['ID=fedora', 'sudo dnf install moby-engine'],
    ['ID="rocky"\nID_LIKE="rhel centos fedora"', 'sudo dnf install podman'],
    ['ID=manjaro\nID_LIKE=arch', 'sudo pacman -S docker'],
    ['ID="opensuse-tumbleweed"\nID_LIKE="opensuse suse"', 'sudo zypper install docker'],
    ['ID=nixos', ''],
  ])('uses the package manager of %j', async (osRelease, fix) => {
    const health = await explain({ platform: 'linux', files: [`/etc/os-release=${osRelease}`] });
    expect([health.fix, health.message]).toEqual([fix, expect.stringContaining('Install Docker or Podman.')]);
  });

  it.each([
    ['darwin', ['/opt/homebrew/bin/brew'], 'brew install colima docker'],
    ['darwin', [], ''],
    ['win32', [], 'winget install --exact --id Docker.DockerDesktop'],
  ] as const)('on %s with %j, says what to install', async (platform, files, fix) => {
    const health = await explain({ platform, files });
    expect([health.fix, health.message]).toEqual([fix, expect.stringMatching(/Install .*Docker Desktop/)]);
  });
});

it("names Docker Desktop's group if Windows denies access", async () => {
  const health = await explain({ platform: 'win32', env: { USERNAME: 'Test User' }, first: { outcome: 'denied' } });
  expect(health.fix).toBe('net localgroup docker-users "Test User" /add');
});

it('advises to unset only the variables that are set', async () => {
  const host = { platform: 'linux', env: { DOCKER_HOST: 'nonsense' }, home: '/home/me', uid: 1000 } as const;
  expect(await explainDiscoveryFailure(host, [], ['DOCKER_HOST nonsense: must be a URL'])).toMatchObject({
    message: 'No container engine can be used. DOCKER_HOST nonsense: must be a URL.',
    fix: 'unset DOCKER_HOST',
  });
});
