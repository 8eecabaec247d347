import { LabError } from '../../../../shared/errors.ts';
import { readFreeBytes } from '../../../engines/nodes/free-space.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { readNodeFile } from '../../../engines/nodes/read-file.ts';
import { postgresDataFolder, walFolder } from '../commands.ts';

/** The timeout for reading a file. */
const readTimeoutMs = 3000;

/** Reads a file as the user postgres. Returns null if it does not exist, and undefined if it cannot be read. */
async function readText(sockets: NodeSockets, path: string): Promise<string | null | undefined> {
  try {
    return (
      (await readNodeFile(sockets, `file-as:postgres:${path}`, readTimeoutMs * sockets.timeoutFactor))?.toString() ??
      null
    );
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return undefined;
  }
}

/** Whether PostgreSQL's data directory has this file, or null if it cannot be read. */
export async function hasDataFile(sockets: NodeSockets, file: string): Promise<boolean | null> {
  const text = await readText(sockets, `${postgresDataFolder}/${file}`);
  const isUnreadable = text === undefined;
  return isUnreadable ? null : text !== null;
}

/** Whether a server would start as a primary, according to its files. Null if they cannot be read. */
export async function isPrimaryByFiles(sockets: NodeSockets): Promise<boolean | null> {
  // A standby has one of these files from the start of its cloning: `pg_basebackup` writes `backup_label` first, and
  // `standby.signal` last.
  const hasStandbyFiles = await Promise.all([
    hasDataFile(sockets, 'standby.signal'),
    hasDataFile(sockets, 'backup_label'),
  ]);
  if (hasStandbyFiles.includes(true)) return false;
  const isAnyUnreadable = hasStandbyFiles.includes(null);
  return isAnyUnreadable ? null : true;
}

/**
 * Finds the running server through `postmaster.pid`, or returns null if none is running. The file's lines are the
 * process ID, the data directory, the start time, the port and the socket directory (`pidfile.h` of PostgreSQL 17).
 * `socket` is null if the file names no socket directory.
 */
export async function findRunningServer(sockets: NodeSockets): Promise<{ readonly socket: string | null } | null> {
  const pidFile = await readText(sockets, `${postgresDataFolder}/postmaster.pid`);
  const [pid = '', , , port = '', socketFolder = ''] = pidFile?.split('\n') ?? [];
  if (!/^\d+$/.test(pid)) return null;
  // The file can be left over from a crash, so check the process. Its status reads `42 (postgres) S …`, with `Z` in
  // place of `S` for a zombie.
  const processStatus = (await readText(sockets, `/proc/${pid}/stat`)) ?? '';
  if (!/^\d+ \(postgres\) [^Z]/.test(processStatus)) return null;
  return { socket: socketFolder.startsWith('/') ? `${socketFolder}/.s.PGSQL.${port}` : null };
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
export async function findLowDisk(sockets: NodeSockets): Promise<LowDisk | null> {
  const [dataFreeBytes, walFreeBytes] = await Promise.all([
    readFreeBytes(sockets, `${postgresDataFolder}/base`, 'postgres'),
    readFreeBytes(sockets, walFolder, 'postgres'),
  ]);
  if (dataFreeBytes !== null && dataFreeBytes < minFreeBytes.data)
    return { content: 'data', folder: `${postgresDataFolder}/base` };
  return walFreeBytes !== null && walFreeBytes < minFreeBytes.wal
    ? { content: 'write-ahead log', folder: walFolder }
    : null;
}
