import { LabError } from '../../../../shared/errors.ts';
import { freeBytes } from '../../../engines/nodes/free-space.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { readFile } from '../../../engines/nodes/read-file.ts';
import { dataFolder, walFolder } from '../commands.ts';

/** Milliseconds. */
const limit = 3000;

/** Null if the file does not exist, undefined if it cannot be read. */
async function textOf(sockets: NodeSockets, path: string): Promise<string | null | undefined> {
  try {
    return (await readFile(sockets, `file-as:postgres:${path}`, limit * sockets.timeoutFactor))?.toString() ?? null;
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return undefined;
  }
}

/** Whether the data folder has this file. Null if it cannot be read. */
export async function hasFile(sockets: NodeSockets, file: string): Promise<boolean | null> {
  const text = await textOf(sockets, `${dataFolder}/${file}`);
  return text === undefined ? null : text !== null;
}

/** The role of a server according to its files. Null if they cannot be read. */
export async function isPrimaryByFiles(sockets: NodeSockets): Promise<boolean | null> {
  // `pg_basebackup` writes the label first, and the signal last.
  const marks = await Promise.all([hasFile(sockets, 'standby.signal'), hasFile(sockets, 'backup_label')]);
  return marks.includes(true) ? false : marks.includes(null) ? null : true;
}

/**
 * The server that runs, according to `postmaster.pid`: its lines are the process id, the data folder, the time, the
 * port and the folder of the socket (`pidfile.h` of PostgreSQL 17). Null if none does.
 */
export async function runningServer(sockets: NodeSockets): Promise<{ readonly socket: string | null } | null> {
  const [pid = '', , , port = '', folder = ''] =
    (await textOf(sockets, `${dataFolder}/postmaster.pid`))?.split('\n') ?? [];
  if (!/^\d+$/.test(pid) || !/^\d+ \(postgres\) [^Z]/.test((await textOf(sockets, `/proc/${pid}/stat`)) ?? ''))
    return null;
  return { socket: folder.startsWith('/') ? `${folder}/.s.PGSQL.${port}` : null };
}

/** A disk that has too little room for a server. */
export interface LowDisk {
  readonly holds: 'data' | 'write-ahead log';
  readonly folder: string;
}

/** Bytes. A table grows by pages of 8 KiB, and the log by files of 16 MiB. A promotion needs such a file at once. */
const needed = { data: 64 * 1024, log: 16 * 1024 * 1024 };

/** Null if both disks have room, or if that is unknown. */
export async function findLowDisk(sockets: NodeSockets): Promise<LowDisk | null> {
  const [data, log] = await Promise.all([
    freeBytes(sockets, `${dataFolder}/base`, 'postgres'),
    freeBytes(sockets, walFolder, 'postgres'),
  ]);
  if (data !== null && data < needed.data) return { holds: 'data', folder: `${dataFolder}/base` };
  return log !== null && log < needed.log ? { holds: 'write-ahead log', folder: walFolder } : null;
}
