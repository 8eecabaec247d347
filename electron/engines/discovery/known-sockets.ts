import { tmpdir } from 'node:os';
import type { HostEnvironment } from '../../lib/host.ts';

/** A socket on which an engine listens by default. */
export interface KnownSocket {
  readonly kind: 'docker' | 'podman';
  /** The `EngineTarget.name`. For desktop programs, this is the name of the Docker context that they create. */
  readonly targetName: string;
  /** Unix socket, or named pipe as `//./pipe/docker_engine`. */
  readonly path: string;
}

type SocketRow = readonly [kind: KnownSocket['kind'], targetName: string, path: string];

/** Colima uses either folder, depending on its version. */
const colima: readonly SocketRow[] = [
  ['docker', 'colima', '$HOME/.colima/default/docker.sock'],
  ['docker', 'colima', '$HOME/.config/colima/default/docker.sock'],
];
const rancher: SocketRow = ['docker', 'rancher-desktop', '$HOME/.rd/docker.sock'];

/** In order of preference: system-wide Docker, rootless Docker, Docker in a virtual machine, Podman. */
const linux: readonly SocketRow[] = [
  ['docker', 'docker', '/var/run/docker.sock'],
  ['docker', 'rootless', '$XDG_RUNTIME_DIR/docker.sock'],
  ['docker', 'desktop-linux', '$HOME/.docker/desktop/docker.sock'],
  ['docker', 'desktop-linux', '$HOME/.docker/run/docker.sock'],
  rancher,
  ...colima,
  ['podman', 'podman', '/run/podman/podman.sock'],
  ['podman', 'podman', '$XDG_RUNTIME_DIR/podman/podman.sock'],
];

const darwin: readonly SocketRow[] = [
  ['docker', 'desktop-linux', '$HOME/.docker/run/docker.sock'],
  // A link to the socket of whichever program was set up last.
  ['docker', 'docker', '/var/run/docker.sock'],
  ['docker', 'orbstack', '$HOME/.orbstack/run/docker.sock'],
  rancher,
  ...colima,
  ['podman', 'podman', '$TMPDIR/podman/podman-machine-default-api.sock'],
  ['podman', 'podman', '$HOME/.local/share/containers/podman/machine/podman.sock'],
];

const win32: readonly SocketRow[] = [
  ['docker', 'docker', '//./pipe/docker_engine'],
  ['docker', 'desktop-linux', '//./pipe/dockerDesktopLinuxEngine'],
  ['podman', 'podman', '//./pipe/podman-machine-default'],
];

/** Lists the default engine sockets of the host's platform, in order of preference. */
export function listKnownSockets({ platform, env, home, uid }: HostEnvironment): readonly KnownSocket[] {
  const folders: Readonly<Record<string, string>> = {
    $HOME: home,
    $XDG_RUNTIME_DIR: env['XDG_RUNTIME_DIR'] ?? `/run/user/${uid}`,
    $TMPDIR: (env['TMPDIR'] ?? tmpdir()).replace(/\/$/, ''),
  };
  let rows = linux;
  if (platform === 'win32') rows = win32;
  if (platform === 'darwin') rows = darwin;
  return rows.map(([kind, targetName, path]) => ({
    kind,
    targetName,
    path: path.replace(/^\$\w+/, (name) => folders[name] ?? name),
  }));
}
