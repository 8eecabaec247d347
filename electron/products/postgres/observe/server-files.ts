import { readFreeBytes } from '../../../engines/nodes/free-space.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { readNodeFile } from '../../../engines/nodes/read-file.ts';
import { getWalFolder } from '../commands.ts';
import { tryRead } from '../../../lib/try-read.ts';

/** The timeout for reading a file. */
const readTimeoutMs = 3000;

/** Reads a file as the user postgres. Returns null if it does not exist, and undefined if it cannot be read. */
export async function readServerFile(sockets: NodeSockets, path: string): Promise<string | null | undefined> {
  const reading = readNodeFile(sockets, `file-as:postgres:${path}`, readTimeoutMs * sockets.timeoutFactor);
  return tryRead(reading.then((file) => file?.toString() ?? null));
}

/** Whether PostgreSQL's data directory has this file, or null if it cannot be read. */
export async function hasDataFile(sockets: NodeSockets, dataFolder: string, file: string): Promise<boolean | null> {
  const path = `${dataFolder}/${file}`;
  const text = await readServerFile(sockets, path);
  if (text !== undefined) return text !== null;
  // The folder may have got another owner. Root comes second, because it lacks the right in the nodes of older labs.
  const content = await tryRead(readNodeFile(sockets, `file:${path}`, readTimeoutMs * sockets.timeoutFactor));
  return content === undefined ? null : content !== null;
}

/** How a server starts: as a primary, as a standby, or with a recovery from an archive that ends with a primary. */
export type StartMode = 'primary' | 'standby' | 'recovery';

/** Returns how a server would start, according to its files. Null if they cannot be read. */
export async function readStartMode(sockets: NodeSockets, dataFolder: string): Promise<StartMode | null> {
  const signs = await Promise.all(
    ['standby.signal', 'recovery.signal', 'backup_label'].map((file) => hasDataFile(sockets, dataFolder, file)),
  );
  const [hasStandbySignal, hasRecoverySignal, hasBackupLabel] = signs;
  if (hasStandbySignal === true) return 'standby';
  if (hasRecoverySignal === true) return 'recovery';
  // While a standby is cloned, `pg_basebackup` writes `backup_label` first, and `standby.signal` last.
  if (hasBackupLabel === true) return 'standby';
  return signs.includes(null) ? null : 'primary';
}

/** What a running server advertises in `postmaster.pid`. */
export interface RunningServer {
  readonly dataFolder: string;
  readonly port: number;
  /** The path of its first unix socket, or null if it has none. */
  readonly socket: string | null;
  /** `starting`, `ready`, `stopping`, or `standby` if it replays WAL with `hot_standby` off. */
  readonly status: string;
}

/**
 * Finds the server that runs in a folder, or returns null if none does. The lines of `postmaster.pid` are the process
 * ID, the data directory, the start time, the port, the socket directory, the first listen address, the key of the
 * shared memory and the status (`pidfile.h` of PostgreSQL 17).
 */
export async function findRunningServer(sockets: NodeSockets, folder: string): Promise<RunningServer | null> {
  const pidFile = await readServerFile(sockets, `${folder}/postmaster.pid`);
  const [pid = '', dataFolder = '', , port = '', socketFolder = '', , , status = ''] = pidFile?.split('\n') ?? [];
  if (!/^\d+$/.test(pid)) return null;
  // The file can be left over from a crash, so check the process. Its status reads `42 (postgres) S …`, with `Z` in
  // place of `S` for a zombie.
  const processStatus = (await readServerFile(sockets, `/proc/${pid}/stat`)) ?? '';
  if (!/^\d+ \(postgres\) [^Z]/.test(processStatus)) return null;
  const socket = socketFolder.startsWith('/') ? `${socketFolder}/.s.PGSQL.${port}` : null;
  return { dataFolder, port: Number(port), socket, status: status.trim() };
}

/** A disk that has too little free space for a PostgreSQL server. */
export interface LowDisk {
  readonly content: 'data' | 'write-ahead log';
  readonly folder: string;
}

/**
 * The free space that a server needs. A table grows by pages of 8 KiB, and the write-ahead log (WAL) by files of 16
 * MiB. A promotion needs a new WAL file at once.
 */
const minFreeBytes = { data: 64 * 1024, wal: 16 * 1024 * 1024 };

/**
 * Checks the disks with the data and with the write-ahead log. Returns null if both have enough free space, or if that
 * is unknown.
 */
export async function findLowDisk(sockets: NodeSockets, dataFolder: string): Promise<LowDisk | null> {
  const walFolder = getWalFolder(dataFolder);
  const [dataFreeBytes, walFreeBytes] = await Promise.all([
    readFreeBytes(sockets, `${dataFolder}/base`, 'postgres'),
    readFreeBytes(sockets, walFolder, 'postgres'),
  ]);
  if (dataFreeBytes !== null && dataFreeBytes < minFreeBytes.data)
    return { content: 'data', folder: `${dataFolder}/base` };
  return walFreeBytes !== null && walFreeBytes < minFreeBytes.wal
    ? { content: 'write-ahead log', folder: walFolder }
    : null;
}
