import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import { isSocketListening } from '../../lib/socket-listening.ts';
import { makeProcessFolder } from '../../lib/process-folder.ts';

/** A socket that is served by a child of this process. */
export interface SocketService {
  readonly socketPath: string;
  /** Stops the child process and removes its socket. */
  close(): Promise<void>;
}

/**
 * A shell wrapper that terminates a program when the wrapper's stdin closes, which happens even if this process is
 * killed. Closing the program's own stdin is not enough, because not every program reads it. The steps:
 * 1. Save stdin as descriptor 3, and start the program (`"$@"`) in the background.
 * 2. Ignore TERM, so that the wrapper outlives the program.
 * 3. In a subshell, wait until descriptor 3 closes, and then signal the whole process group (`kill 0`). Signalling only
 *    the program is not enough: rootless Podman re-executes itself in a child, and does not always forward signals.
 */
const killOnStdinCloseScript =
  'exec 3<&0; "$@" </dev/null 3<&- & child=$!; trap "" TERM; { read -r _ <&3; kill 0; } 2>/dev/null & wait $child';

/**
 * Starts a program that listens on a private socket, and waits until it accepts connections.
 * @throws LabError 'engine/unreachable' with the output of the program
 */
export async function serveSocket(options: {
  /** Becomes part of the names of the socket and its folder. */
  readonly name: string;
  readonly buildArgv: (socketPath: string) => readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly startTimeoutMs: number;
  readonly startError: { readonly message: string; readonly fix: string };
}): Promise<SocketService> {
  const { name, buildArgv, env, startTimeoutMs, startError } = options;
  const removeFolder = (folder: string) => rm(folder, { recursive: true, force: true });
  const folder = await makeProcessFolder(env['XDG_RUNTIME_DIR'] ?? tmpdir(), `quorate-${name}-`, removeFolder);
  const socketPath = join(folder, `${name}.sock`);
  const child = spawn('sh', ['-c', killOnStdinCloseScript, 'sh', ...buildArgv(socketPath)], {
    env: { ...env },
    // Give the child its own process group.
    detached: true,
    stdio: ['pipe', 'ignore', 'pipe'],
  });
  child.stdin.on('error', () => undefined);
  let stderrTail = '';
  child.stderr.on('data', (chunk: Buffer) => {
    stderrTail = (stderrTail + chunk.toString()).slice(-2000);
  });
  const exited = new Promise<void>((resolve) => {
    child.once('exit', () => {
      child.stdin.end();
      resolve();
    });
    child.once('error', (error) => {
      stderrTail += error.message;
      resolve();
    });
  });
  const removeFolderAtExit = () => rmSync(folder, { recursive: true, force: true });
  process.once('exit', removeFolderAtExit);
  const close = async () => {
    child.stdin.end();
    await exited;
    process.removeListener('exit', removeFolderAtExit);
    await removeFolder(folder);
  };
  if (!(await waitUntilListening(socketPath, exited, startTimeoutMs))) {
    await close();
    throw new LabError('engine/unreachable', startError.message, { fix: startError.fix, detail: stderrTail.trim() });
  }
  return { socketPath, close };
}

/**
 * Polls until the socket accepts connections; the socket file alone appears earlier. Returns false if the child exits
 * or the timeout expires first.
 */
async function waitUntilListening(socketPath: string, exited: Promise<void>, timeoutMs: number): Promise<boolean> {
  let hasExited = false;
  void exited.then(() => (hasExited = true));
  const deadlineAt = Date.now() + timeoutMs;
  while (!hasExited && Date.now() < deadlineAt) {
    if (await isSocketListening(socketPath)) return true;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  return false;
}
