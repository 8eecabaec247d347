import { once } from 'node:events';
import { join } from 'node:path';
import { destination, pino, type Logger } from 'pino';
import { LabError } from '../../shared/errors.ts';
import { packageRoot } from '../lib/package-root.ts';
import type { EndedWork, Work } from '../backend/work-in-progress.ts';
import { createWorkbench, getAppWorkbenchOptions } from '../backend/workbench.ts';
import {
  findSshServerAddress,
  formatSshDestination,
  readLoginSession,
  type LoginSession,
} from '../features/forwards/login-session.ts';
import { startWebServer, type WebServer, type WebServerOptions } from './web-server.ts';

/**
 * Implements `quorate serve`: serves the app to browsers until the signal aborts, and then rolls back the work in
 * progress. Prints the URL when ready, and logs refused requests to stderr as JSON lines.
 * @param port as typed, 0 to 65535; 0 for any free port
 * @throws LabError 'input/invalid' for an invalid port, 'input/taken' if the port is in use
 */
export async function runServe(port: string, print: (line: string) => void, signal: AbortSignal): Promise<void> {
  const portNumber = /^\d{1,5}$/.test(port) ? Number(port) : NaN;
  if (Number.isNaN(portNumber) || portNumber > 65_535)
    throw new LabError('input/invalid', `"${port}" is not a valid port. Use 0 to 65535.`, { field: 'port' });
  const workbench = createWorkbench(getAppWorkbenchOptions());
  try {
    const server = await startLoggingServer(portNumber, workbench.handlers);
    print(server.url);
    const tunnel = suggestTunnelCommand(server.port, readLoginSession());
    if (tunnel !== null) process.stderr.write(`To open it on another computer, run this there first:\n  ${tunnel}\n`);
    if (!signal.aborted) await once(signal, 'abort');
    const lines = new Set(workbench.work.list().map(describeCancellation));
    if (lines.size > 0) process.stderr.write(`${[...lines].join('\n')}\nA second Ctrl+C exits at once.\n`);
    workbench.work.onChange(({ ended }) => {
      if (ended !== null) process.stderr.write(`${describeOutcome(ended)}\n`);
    });
    // The pages stay connected during the rollback, so that they show its progress.
    await workbench.rollBack().finally(() => server.close());
  } finally {
    await workbench.close();
  }
}

const describeCancellation = ({ title, lab, lacksRollback }: Work): string =>
  lacksRollback === true
    ? `Cancelling, without a rollback: ${title}. To see what is left: quorate inspect ${lab}`
    : `Cancelling and rolling back: ${title}.`;

/** Says how work has ended that was in progress when the server was interrupted. */
function describeOutcome({ work, outcome }: Pick<EndedWork, 'work' | 'outcome'>): string {
  if (outcome.state === 'failed') return `Failed: ${work.title}. ${outcome.message}`;
  if (outcome.state === 'finished') return `Finished before it could be cancelled: ${work.title}.`;
  return work.lacksRollback === true
    ? `Cancelled, without a rollback: ${work.title}.`
    : `Cancelled and rolled back: ${work.title}.`;
}

/**
 * Starts the web server with the built page. It logs refused requests to stderr.
 * @throws LabError 'input/taken' if the port is in use
 */
export async function startLoggingServer(port: number, handlers: WebServerOptions['handlers']): Promise<WebServer> {
  // The logger is created lazily, since most servers never log.
  let logger: Logger | undefined;
  const stderrFd = 2;
  const createLogMethod = (level: 'warn' | 'error') => (fields: object, message: string) => {
    logger ??= pino({ base: null }, destination({ dest: stderrFd, sync: true }));
    logger[level](fields, message);
  };
  const log = { warn: createLogMethod('warn'), error: createLogMethod('error') };
  try {
    return await startWebServer({ handlers, rendererFolder: join(packageRoot, 'dist', 'renderer'), port, log });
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
 * Returns the ssh command that makes a port of this machine reachable from the user's own computer, e.g.
 * `ssh -L 4173:127.0.0.1:4173 me@10.0.0.5`. Returns null if there is a display on which a browser can be opened.
 */
export function suggestTunnelCommand(port: number, session: LoginSession): string | null {
  const { platform, env } = session;
  const isLocalSession = findSshServerAddress(session) === undefined;
  // Only Linux announces a display. Elsewhere, every local session has one.
  const hasDisplay = platform === 'linux' ? Boolean(env['DISPLAY'] ?? env['WAYLAND_DISPLAY']) : isLocalSession;
  return hasDisplay ? null : `ssh -L ${port}:127.0.0.1:${port} ${formatSshDestination(session)}`;
}
