import { access } from 'node:fs/promises';
import { join } from 'node:path';
import type { HostEnvironment } from '../../lib/host.ts';
import { serveSocket, type SocketService } from './socket-service.ts';

/**
 * Starts Podman's API service as a child process, on a private socket. The service exits with this process, even if
 * this process is killed. Containers keep running.
 * @param env provides PATH, XDG_RUNTIME_DIR and optionally CONTAINERS_CONF
 * @throws LabError 'engine/unreachable' with the output of the service if it does not accept connections within 6 s
 */
export function startPodmanService(
  env: Readonly<Record<string, string | undefined>> = process.env,
): Promise<SocketService> {
  return serveSocket({
    name: 'podman',
    buildArgv: (socketPath) => ['podman', 'system', 'service', '--time=0', `unix://${socketPath}`],
    env,
    startTimeoutMs: 6000,
    startError: { message: 'Podman is installed, but its service does not start.', fix: 'See why: `podman info`' },
  });
}

/**
 * Checks whether this user has run Podman before. Podman's first command has side effects: it initialises the container
 * storage and, when rootless, leaves a process that holds its namespaces.
 */
export function hasUsedPodman({ uid, env, home }: HostEnvironment): Promise<boolean> {
  const data = uid === 0 ? '/var/lib' : (env['XDG_DATA_HOME'] ?? join(home, '.local', 'share'));
  return access(join(data, 'containers', 'storage')).then(
    () => true,
    () => false,
  );
}
