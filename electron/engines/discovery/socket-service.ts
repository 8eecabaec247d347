import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import { accepts } from '../../lib/accepts.ts';
import { makeProcessFolder } from '../../lib/process-folder.ts';

/** A socket that is served by a child of this process. */
export interface SocketService {
  readonly socketPath: string;
  /** Ends the child and removes its socket. */
  close(): Promise<void>;
}

/**
 * Ends the program when the input ends, which also happens if this process is killed. Its own input would be closed too
 * late: not every program reads it. The signal goes to the whole process group: rootless Podman runs itself again in a
 * child, and does not always pass it on.
 */
const untilInputEnds =
  'exec 3<&0; "$@" </dev/null 3<&- & child=$!; trap "" TERM; { read -r _ <&3; kill 0; } 2>/dev/null & wait $child';

/**
 * Starts a program that listens on a private socket, and waits until it accepts connections.
 * @param options `name` is part of the name of its folder; `failure` is the message if it does not start
 * @throws LabError 'engine/unreachable' with the output of the program
 */
export async function serveSocket(options: {
  readonly name: string;
  readonly command: (socketPath: string) => readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Milliseconds. */
  readonly timeout: number;
  readonly failure: { readonly message: string; readonly fix: string };
}): Promise<SocketService> {
  const { name, command, env, timeout, failure } = options;
  const remove = (folder: string) => rm(folder, { recursive: true, force: true });
  const folder = await makeProcessFolder(env['XDG_RUNTIME_DIR'] ?? tmpdir(), `quorate-${name}-`, remove);
  const socketPath = join(folder, `${name}.sock`);
  const child = spawn('sh', ['-c', untilInputEnds, 'sh', ...command(socketPath)], {
    env: { ...env },
    // A process group of its own.
    detached: true,
    stdio: ['pipe', 'ignore', 'pipe'],
  });
  child.stdin.on('error', () => undefined);
  let printed = '';
  child.stderr.on('data', (chunk: Buffer) => {
    printed = (printed + chunk.toString()).slice(-2000);
  });
  const ended = new Promise<void>((resolve) => {
    child.once('exit', () => {
      child.stdin.end();
      resolve();
    });
    child.once('error', (error) => {
      printed += error.message;
      resolve();
    });
  });
  const atExit = () => rmSync(folder, { recursive: true, force: true });
  process.once('exit', atExit);
  const close = async () => {
    child.stdin.end();
    await ended;
    process.removeListener('exit', atExit);
    await remove(folder);
  };
  if (!(await listens(socketPath, ended, timeout))) {
    await close();
    throw new LabError('engine/unreachable', failure.message, { fix: failure.fix, detail: printed.trim() });
  }
  return { socketPath, close };
}

/** Whether the socket accepts connections before the child ends or the time is up. Its file exists earlier. */
async function listens(socketPath: string, ended: Promise<void>, timeout: number): Promise<boolean> {
  let hasEnded = false;
  void ended.then(() => (hasEnded = true));
  const until = Date.now() + timeout;
  while (!hasEnded && Date.now() < until) {
    if (await accepts(socketPath)) return true;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  return false;
}
