import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { SshTarget } from './endpoint.ts';
import { serveSocket, type SocketService } from './socket-service.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Milliseconds to log in. */
const timeout = 10_000;

const dockerSocket = '/var/run/docker.sock';

/**
 * Forwards a private socket to an engine's socket on another machine. All calls use this one SSH connection, because a
 * server only accepts a few new ones at a time. The program `ssh` makes it, so the user's configuration, keys and known
 * hosts count. It cannot ask for a password.
 * @throws LabError 'engine/unreachable' with the output of `ssh`
 */
export function openTunnel(target: SshTarget, env: Environment): Promise<SocketService> {
  const { host, socketPath = dockerSocket } = target;
  return serveSocket({
    name: 'ssh',
    command: (local) => [
      ...['ssh', '-N', '-T', ...optionsOf(target)],
      ...['-o', 'ExitOnForwardFailure=yes', '-o', 'ServerAliveInterval=15', '-L', `${local}:${socketPath}`],
      ...['--', host],
    ],
    env,
    timeout,
    failure: { message: `SSH cannot log in to ${host}.`, fix: `See why: \`${loginCommand(target)}\`` },
  });
}

/**
 * The socket that Docker's command line uses on that machine, e.g. of a rootless engine. Null if there is no such
 * command.
 */
export async function askForSocket(target: SshTarget, env: Environment): Promise<string | null> {
  const command = `docker context inspect --format '{{.Endpoints.docker.Host}}'`;
  const asked = promisify(execFile)('ssh', [...optionsOf(target), '--', target.host, command], {
    env: { ...env },
    timeout,
  });
  const url = await asked.then(
    ({ stdout }) => stdout.trim(),
    () => '',
  );
  return /^unix:\/\/(.+)$/.exec(url)?.[1] ?? null;
}

/** What a user types to see why the login fails. */
function loginCommand({ host, user, port }: SshTarget): string {
  return [
    'ssh',
    ...(port === undefined ? [] : ['-p', String(port)]),
    user === undefined ? host : `${user}@${host}`,
  ].join(' ');
}

function optionsOf({ user, port, key }: SshTarget): readonly string[] {
  return [
    // A shared connection of the user could end at any time.
    ...['-o', 'BatchMode=yes', '-o', 'ConnectTimeout=5', '-o', 'ControlPath=none'],
    ...(user === undefined ? [] : ['-l', user]),
    ...(port === undefined ? [] : ['-p', String(port)]),
    ...(key === undefined ? [] : ['-i', key]),
  ];
}
