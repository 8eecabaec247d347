import { postgresDataFolder, walFolder } from '../commands.ts';
import type { LowDisk } from './server-files.ts';

/** Describes a disk that is low on space, as part of a sentence. */
export const describeLowDisk = ({ content }: LowDisk): string =>
  `the disk with its ${content} ${content === 'data' ? 'is full' : 'has less than 16 MiB free'}`;

/**
 * Returns the advice to free disk space. It warns against deleting files in pg_wal, which people often do and which
 * destroys the database.
 */
export const adviseFreeingSpace = (node: string, { folder }: Pick<LowDisk, 'folder'>): string =>
  `Make room on the disk of ${folder} on ${node}, but delete nothing in pg_wal.`;

/** Matches the server's errors about a full disk. */
export const noSpaceError = /No space left on device/;

/**
 * Returns the advice to free disk space for a "No space left on device" error. The disk is inferred from the file that
 * the error names.
 */
export function adviseOnNoSpaceError(node: string, error: string): string {
  if (error.includes('shared memory')) return `Make room in /dev/shm on ${node}.`;
  const isAboutTableFile = /"base\/|init file/.test(error);
  if (isAboutTableFile) return adviseFreeingSpace(node, { folder: `${postgresDataFolder}/base` });
  return adviseFreeingSpace(node, { folder: error.includes('pg_wal') ? walFolder : postgresDataFolder });
}
