import { once } from 'node:events';
import { join } from 'node:path';
import { hostname } from 'node:os';
import { destination, pino, type Logger } from 'pino';
import { LabError } from '../../shared/errors.ts';
import { packageRoot } from '../lib/package-root.ts';
import { createWorkbench, startOptions } from '../backend/workbench.ts';
import { currentUser } from '../engines/owner.ts';
import { openBrowserDoor } from './browser-door.ts';

interface Session {
  readonly platform: NodeJS.Platform;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly user: string;
  readonly hostname: string;
}

const thisSession = (): Session => {
  const { platform, env } = process;
  return { platform, env, user: currentUser(env), hostname: hostname() };
};

/**
 * Serves the app to browsers until the signal fires. Prints its URL when it is ready, and logs refused requests to
 * stderr as JSON lines.
 * @param port as typed, 0 to 65535; 0 for any free port
 * @throws LabError 'input/invalid' for an invalid port, 'input/taken' if the port is in use
 */
export async function runServe(port: string, print: (line: string) => void, signal: AbortSignal): Promise<void> {
  const number = /^\d{1,5}$/.test(port) ? Number(port) : NaN;
  if (!(number <= 65_535))
    throw new LabError('input/invalid', `"${port}" is not a valid port. Use 0 to 65535.`, { field: 'port' });
  const workbench = createWorkbench(startOptions());
  try {
    const door = await open(number, workbench.handlers);
    print(door.url);
    const tunnel = tunnelCommand(door.port, thisSession());
    if (tunnel !== null) process.stderr.write(`To open it on another computer, run this there first:\n  ${tunnel}\n`);
    if (!signal.aborted) await once(signal, 'abort');
    await door.close();
  } finally {
    await workbench.close();
  }
}

async function open(port: number, handlers: Parameters<typeof openBrowserDoor>[0]['handlers']) {
  // Most servers never log, and need not load pino.
  let logger: Logger | undefined;
  const at = (level: 'warn' | 'error') => (fields: object, message: string) =>
    (logger ??= pino({ base: null }, destination({ dest: 2, sync: true })))[level](fields, message);
  const log = { warn: at('warn'), error: at('error') };
  try {
    return await openBrowserDoor({ handlers, folder: join(packageRoot, 'dist', 'renderer'), port, log });
  } catch (error) {
    const isTaken = error instanceof Error && 'code' in error && error.code === 'EADDRINUSE';
    if (!isTaken) throw error;
    throw new LabError('input/taken', `Port ${port} is in use.`, {
      field: 'port',
      fix: '`--port 0` uses any free port',
      cause: error,
    });
  }
}

/**
 * The command that makes a port of this machine reachable from the user's own computer, e.g.
 * `ssh -L 4173:127.0.0.1:4173 me@10.0.0.5`. Null if there is a display, where a browser can be opened.
 */
export function tunnelCommand(port: number, { platform, env, user, hostname: name }: Session): string | null {
  // `client address, client port, server address, server port`, see ssh(1).
  const server = env['SSH_CONNECTION']?.split(' ')[2];
  const hasDisplay = platform === 'linux' ? Boolean(env['DISPLAY'] ?? env['WAYLAND_DISPLAY']) : server === undefined;
  return hasDisplay ? null : `ssh -L ${port}:127.0.0.1:${port} ${user}@${server ?? name}`;
}
