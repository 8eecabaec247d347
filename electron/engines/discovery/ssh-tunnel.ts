import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { SshTarget } from './endpoint.ts';
import { serveSocket, type SocketService } from './socket-service.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** How long the SSH login may take. */
const loginTimeoutMs = 10_000;

const dockerSocket = '/var/run/docker.sock';

/**
 * Forwards a private local socket to an engine's socket on another machine. All API calls share this one SSH
 * connection, because a server accepts only a few new connections at a time. The tunnel is made by the `ssh` program,
 * so the user's configuration, keys and known hosts apply. It cannot prompt for a password.
 * @throws LabError 'engine/unreachable' with the output of `ssh`
 */
export function openSshTunnel(target: SshTarget, env: Environment): Promise<SocketService> {
  const { host, socketPath = dockerSocket } = target;
  return serveSocket({
    name: 'ssh',
    buildArgv: (localSocketPath) => [
      ...['ssh', '-N', '-T', ...buildSshOptions(target)],
      ...['-o', 'ExitOnForwardFailure=yes', '-o', 'ServerAliveInterval=15', '-L', `${localSocketPath}:${socketPath}`],
      ...['--', host],
    ],
    env,
    startTimeoutMs: loginTimeoutMs,
    startError: { message: `SSH cannot log in to ${host}.`, fix: `See why: \`${loginCommand(target)}\`` },
  });
}

/**
 * Queries which socket the Docker CLI uses on the remote machine, e.g. that of a rootless engine. Returns null if that
 * fails, e.g. because the CLI is not installed.
 */
export async function findRemoteDockerSocket(target: SshTarget, env: Environment): Promise<string | null> {
  const command = `docker context inspect --format '{{.Endpoints.docker.Host}}'`;
  const request = promisify(execFile)('ssh', [...buildSshOptions(target), '--', target.host, command], {
    env: { ...env },
    timeout: loginTimeoutMs,
  });
  const url = await request.then(
    ({ stdout }) => stdout.trim(),
    () => '',
  );
  return /^unix:\/\/(.+)$/.exec(url)?.[1] ?? null;
}

/** Returns the command that a user can run to see why the login fails. */
function loginCommand({ host, user, port }: SshTarget): string {
  return [
    'ssh',
    ...(port === undefined ? [] : ['-p', String(port)]),
    user === undefined ? host : `${user}@${host}`,
  ].join(' ');
}

function buildSshOptions({ user, port, keyPath }: SshTarget): readonly string[] {
  return [
    // `ControlPath=none` avoids the user's shared SSH connection, which could close at any time.
    ...['-o', 'BatchMode=yes', '-o', 'ConnectTimeout=5', '-o', 'ControlPath=none'],
    ...(user === undefined ? [] : ['-l', user]),
    ...(port === undefined ? [] : ['-p', String(port)]),
    ...(keyPath === undefined ? [] : ['-i', keyPath]),
  ];
}
