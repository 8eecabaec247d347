import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { open, rm } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { connected, type Qmp } from './qmp.ts';

interface Migration {
  readonly status?: string;
  readonly 'error-desc'?: string;
}

/**
 * Writes the memory of a machine that stands still to a file. QEMU only sends it over a socket here, since its sandbox
 * forbids other programs.
 * @param folder of the node, where QEMU runs
 */
export async function saveMemory(qmp: Qmp, folder: string, file: string): Promise<void> {
  const name = 'save.sock';
  const server = createServer({ pauseOnConnect: true }).listen(`${folder}/${name}`);
  try {
    const written = new Promise<Socket>((resolve) => server.once('connection', resolve)).then((socket) =>
      copy(socket, 'to', file),
    );
    // QEMU's own limit, 128 MiB/s, is for real networks.
    await qmp.run('migrate-set-parameters', { 'max-bandwidth': 2 ** 40, 'downtime-limit': 60_000 });
    await Promise.all([written, qmp.run('migrate', { uri: `unix:${name}` }).then(() => finished(qmp))]);
  } finally {
    server.close();
  }
}

/** Loads the memory into a machine that was started with `-incoming defer`. It stands still afterwards. */
export async function loadMemory(qmp: Qmp, folder: string, file: string): Promise<void> {
  const name = 'load.sock';
  await qmp.run('migrate-incoming', { uri: `unix:${name}` });
  const socket = await connected(`${folder}/${name}`, () => Promise.resolve(true));
  await copy(socket, 'from', file);
  await finished(qmp);
  await rm(`${folder}/${name}`, { force: true });
}

/** Another process copies the bytes: this one has a single thread for all machines, which stand still meanwhile. */
async function copy(socket: Socket, direction: 'to' | 'from', path: string): Promise<void> {
  const file = await open(path, direction === 'to' ? 'w' : 'r', 0o600);
  try {
    const ends = direction === 'to' ? [socket, file.fd] : [file.fd, socket];
    const child = spawn('cat', { stdio: [...ends, 'pipe'] });
    socket.destroy();
    const [[code], errors] = await Promise.all([once(child, 'close'), child.stderr && text(child.stderr)]);
    if (code !== 0) throw new Error(`The memory could not be copied ${direction} ${path}: ${errors?.trim()}`);
  } finally {
    await file.close();
  }
}

/** The limit is that of the caller: the machine ends with it. */
async function finished(qmp: Qmp): Promise<void> {
  for (;;) {
    const { status, 'error-desc': why } = await qmp.run<Migration>('query-migrate');
    if (status === 'completed') return;
    if (status === 'failed' || status === 'cancelled')
      throw new Error(why ?? `The memory could not be copied: ${status}`);
    await setTimeout(10);
  }
}
