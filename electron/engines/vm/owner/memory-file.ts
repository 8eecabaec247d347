import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { open, rm } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { connectToQemuSocket, type QmpClient } from './qmp.ts';

interface MigrationInfo {
  readonly status?: string;
  readonly 'error-desc'?: string;
}

/**
 * Writes the memory of a paused machine to a file, using QEMU's migration. The data goes through a socket, since QEMU's
 * sandbox forbids it to start other programs.
 * @param folder the node's folder, where QEMU runs
 */
export async function saveMemory(qmp: QmpClient, folder: string, file: string): Promise<void> {
  const socketName = 'save.sock';
  const server = createServer({ pauseOnConnect: true }).listen(`${folder}/${socketName}`);
  try {
    const fileWritten = new Promise<Socket>((resolve) => server.once('connection', resolve)).then((socket) =>
      copyWithCat(socket, 'to', file),
    );
    // Lift QEMU's default limit of 128 MiB/s, which is meant for real networks.
    await qmp.run('migrate-set-parameters', { 'max-bandwidth': 2 ** 40, 'downtime-limit': 60_000 });
    await Promise.all([
      fileWritten,
      qmp.run('migrate', { uri: `unix:${socketName}` }).then(() => waitForMigration(qmp)),
    ]);
  } finally {
    server.close();
  }
}

/** Loads saved memory into a machine that was started with `-incoming defer`. The machine is paused afterwards. */
export async function loadMemory(qmp: QmpClient, folder: string, file: string): Promise<void> {
  const socketName = 'load.sock';
  await qmp.run('migrate-incoming', { uri: `unix:${socketName}` });
  const socket = await connectToQemuSocket(`${folder}/${socketName}`, /* isRunning */ () => Promise.resolve(true));
  await copyWithCat(socket, 'from', file);
  await waitForMigration(qmp);
  await rm(`${folder}/${socketName}`, { force: true });
}

/**
 * Copies from a socket `to` a file, or `from` a file into a socket. It uses `cat` in a child process, because the owner
 * process has a single thread for all machines, which the copy would stall.
 */
async function copyWithCat(socket: Socket, direction: 'to' | 'from', path: string): Promise<void> {
  const file = await open(path, direction === 'to' ? 'w' : 'r', 0o600);
  try {
    const stdinAndStdout = direction === 'to' ? [socket, file.fd] : [file.fd, socket];
    const child = spawn('cat', { stdio: [...stdinAndStdout, 'pipe'] });
    // The child has its own copy of the socket.
    socket.destroy();
    const [[exitCode], stderrText] = await Promise.all([once(child, 'close'), child.stderr && text(child.stderr)]);
    if (exitCode !== 0) throw new Error(`The memory could not be copied ${direction} ${path}: ${stderrText?.trim()}`);
  } finally {
    await file.close();
  }
}

/**
 * Polls until the migration has completed. There is no timeout here: the caller has one, and polling fails when the
 * machine exits.
 */
async function waitForMigration(qmp: QmpClient): Promise<void> {
  for (;;) {
    const { status, 'error-desc': errorDescription } = await qmp.run<MigrationInfo>('query-migrate');
    if (status === 'completed') return;
    if (status === 'failed' || status === 'cancelled')
      throw new Error(errorDescription ?? `The memory could not be copied: ${status}`);
    await setTimeout(10);
  }
}
