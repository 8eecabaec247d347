import { dataFolder, walFolder } from '../commands.ts';
import type { LowDisk } from './server-files.ts';

/** Without a full stop. */
export const sentenceOf = ({ holds }: LowDisk): string =>
  `the disk with its ${holds} ${holds === 'data' ? 'is full' : 'has less than 16 MiB free'}`;

/** People make room by deleting the log, which destroys the database. */
export const roomAdvice = (node: string, { folder }: Pick<LowDisk, 'folder'>): string =>
  `Make room on the disk of ${folder} on ${node}, but delete nothing in pg_wal.`;

/** How the server's errors say that a disk is full. */
export const noSpace = /No space left on device/;

/** The same advice for such an error, which only tells the disk by the file that it names. */
export function roomAdviceFor(node: string, error: string): string {
  if (error.includes('shared memory')) return `Make room in /dev/shm on ${node}.`;
  const folder = /"base\/|init file/.test(error)
    ? `${dataFolder}/base`
    : error.includes('pg_wal')
      ? walFolder
      : dataFolder;
  return roomAdvice(node, { folder });
}
