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
  return text === undefined ? null : text !== null;
}

/** Whether a server would start as a primary, according to its files. Null if they cannot be read. */
export async function isPrimaryByFiles(sockets: NodeSockets): Promise<boolean | null> {
  // Check both files, because `pg_basebackup` writes `backup_label` first and `standby.signal` last.
  const hasStandbyFiles = await Promise.all([
    hasDataFile(sockets, 'standby.signal'),
    hasDataFile(sockets, 'backup_label'),
  ]);
  if (hasStandbyFiles.includes(true)) return false;
  return hasStandbyFiles.includes(null) ? null : true;
}

/**
 * Finds the running server and its socket through `postmaster.pid`, whose lines are the process ID, the data directory,
 * the start time, the port and the socket directory (`pidfile.h` of PostgreSQL 17). Returns null if no server is
 * running.
 */
export async function findRunningServer(sockets: NodeSockets): Promise<{ readonly socket: string | null } | null> {
  const [pid = '', , , port = '', folder = ''] =
    (await readText(sockets, `${postgresDataFolder}/postmaster.pid`))?.split('\n') ?? [];
  if (!/^\d+$/.test(pid)) return null;
  // The file can be left over from a crash. A live server has e.g. `42 (postgres) S …`, where `Z` would be a zombie.
  const processStatus = (await readText(sockets, `/proc/${pid}/stat`)) ?? '';
  if (!/^\d+ \(postgres\) [^Z]/.test(processStatus)) return null;
  return { socket: folder.startsWith('/') ? `${folder}/.s.PGSQL.${port}` : null };
}

/** A disk that has too little free space for a PostgreSQL server. */
export interface LowDisk {
  readonly holds: 'data' | 'write-ahead log';
  readonly folder: string;
}

/**
 * The free space that a server needs. A table grows by pages of 8 KiB, and the write-ahead log by files of 16 MiB. A
 * promotion needs such a file at once.
 */
const minFreeBytes = { data: 64 * 1024, log: 16 * 1024 * 1024 };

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
    return { holds: 'data', folder: `${postgresDataFolder}/base` };
  return walFreeBytes !== null && walFreeBytes < minFreeBytes.log
    ? { holds: 'write-ahead log', folder: walFolder }
    : null;
}
