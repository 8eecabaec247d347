import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { WebSocket } from 'ws';
import { createWebSocketTransport } from '../../electron/lib/rpc/websocket-transport.ts';
import { RpcClient } from '../../shared/rpc/rpc-client.ts';

export const root = join(import.meta.dirname, '..', '..');

/**
 * Environment variables that give the tests their own state folder, so that their drill results stay separate from the
 * user's.
 */
export const ownState = { XDG_STATE_HOME: join(root, 'test', 'output', 'state') };

/** A backend with a web server, started by `node dist/serve.js --port 0`. */
export interface Backend {
  /** The URL of a route, e.g. of `/lab/e2e-1`. */
  address(route: string): string;
  /** A second client next to the page, used by the test itself. */
  readonly client: RpcClient;
  readonly pid: number;
  /** The log so far. */
  log(): string;
  /** Stops the backend and waits until it has exited. With SIGKILL it cannot clean up. */
  close(signal?: 'SIGTERM' | 'SIGKILL'): Promise<void>;
}

/**
 * Starts a backend and waits until it prints its URL.
 * @param script in `dist/`
 * @throws with its log if it ends before that
 */
export async function startBackend(
  environment: Readonly<Record<string, string>>,
  script = 'serve.js',
): Promise<Backend> {
  const child = spawn(process.execPath, [join(root, 'dist', script), '--port', '0'], {
    cwd: root,
    env: { ...process.env, ...ownState, ...environment },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const exited = once(child, 'exit');
  const logLines: string[] = [];
  createInterface({ input: child.stderr }).on('line', (line) => logLines.push(line));
  const first = once(createInterface({ input: child.stdout }), 'line') as Promise<[string]>;
  const ended = exited.then(() => Promise.reject(new Error(`The backend ended at once:\n${logLines.join('\n')}`)));
  const [url] = await Promise.race([first, ended]);
  ended.catch(() => undefined);
  const [, origin = '', token = ''] = /^(http:\/\/127\.0\.0\.1:\d+)\/#token=([\w-]+)$/.exec(url) ?? [];
  if (token === '') throw new Error(`The backend printed no address: ${url}`);
  const socket = new WebSocket(`${origin.replace('http', 'ws')}/rpc`, ['quorate', `token.${token}`], { origin });
  await once(socket, 'open');
  const client = new RpcClient(createWebSocketTransport(socket));
  return {
    address: (route) => `${origin}/#token=${token}&${route}`,
    client,
    pid: child.pid ?? 0,
    log: () => logLines.join('\n'),
    close: async (signal = 'SIGTERM') => {
      // With SIGKILL the client stays connected, so that the backend sees no disconnect before it dies.
      if (signal === 'SIGTERM') client.close();
      child.kill(signal);
      await exited;
    },
  };
}
