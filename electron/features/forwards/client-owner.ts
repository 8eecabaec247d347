import { readFile } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { endianness } from 'node:os';
import { hasFsErrorCode } from '../../lib/files/drafts.ts';

/** The kernel lists its sockets page by page, and can skip one while others open or close. */
const maxReads = 3;

/** The two ends of a connection to 127.0.0.1. */
type Connection = Pick<Socket, 'localPort' | 'remoteAddress' | 'remotePort'>;

/**
 * Returns why a client must not use a forwarded port, or null if it may. Most servers of a lab ask for no password, and
 * every user can connect to 127.0.0.1, so only root and the user of this process are let in.
 *
 * Only Linux tells who owns a socket. In WSL, a client can be a program of Windows, which has no owner there.
 * @throws Error of the file system
 */
export async function findClientRefusal(
  connection: Connection,
  { platform, env, geteuid }: Pick<NodeJS.Process, 'platform' | 'env' | 'geteuid'> = process,
): Promise<string | null> {
  if (platform !== 'linux') return null;
  // A port below 1024 needs `sudo`, but its clients do not.
  const allowedUids = [0, geteuid?.(), Number(env['SUDO_UID'])];
  for (let read = 0; read < maxReads; read++) {
    const uid = (await findOwner('tcp', connection)) ?? (await findOwner('tcp6', connection));
    if (uid !== null) return allowedUids.includes(uid) ? null : `it belongs to another user (uid ${uid})`;
  }
  return env['WSL_DISTRO_NAME'] === undefined ? 'it was closed before Quorate could see whose it is' : null;
}

/** Returns the uid of the client's socket in a table of proc_net(5), or null if no process has that socket open. */
async function findOwner(
  table: 'tcp' | 'tcp6',
  { localPort = 0, remoteAddress = '', remotePort = 0 }: Connection,
): Promise<number | null> {
  const ends = ` ${formatEnd(table, remoteAddress, remotePort)} ${formatEnd(table, '127.0.0.1', localPort)} `;
  for (const line of (await readTable(table)).split('\n').filter((one) => one.includes(ends))) {
    const [uid, , inode] = line.trim().split(/ +/).slice(7);
    // A closed socket has no inode, and is listed as root's.
    if (inode !== '0') return Number(uid);
  }
  return null;
}

/** Formats an IPv4 address and a port as the table has them, e.g. `0100007F:1538`. Java connects with IPv6 sockets. */
function formatEnd(table: 'tcp' | 'tcp6', address: string, port: number): string {
  const mappedPrefix = table === 'tcp6' ? [...Array<number>(10).fill(0), 255, 255] : [];
  const bytes = Buffer.from([...mappedPrefix, ...address.split('.').map(Number)]);
  if (endianness() === 'LE') bytes.swap32();
  return `${bytes.toString('hex')}:${port.toString(16).padStart(4, '0')}`.toUpperCase();
}

const pendingReads = new Map<string, Promise<string>>();

/** Reads a table. The clients that arrive together, such as those of a pool, share one read. */
function readTable(table: string): Promise<string> {
  const read =
    pendingReads.get(table) ??
    new Promise(setImmediate).then(() => {
      pendingReads.delete(table);
      return readFile(`/proc/net/${table}`, 'latin1').catch((error: unknown) => {
        if (table === 'tcp6' && hasFsErrorCode(error, 'ENOENT')) return '';
        throw error;
      });
    });
  pendingReads.set(table, read);
  return read;
}
