import type { LowDisk } from './server-files.ts';

/** Without a full stop. */
export const sentenceOf = ({ holds }: LowDisk): string =>
  `the disk with its ${holds} ${holds === 'data' ? 'is full' : 'has less than 16 MiB free'}`;

/** People make room by deleting the log, which destroys the database. */
export const roomAdvice = (node: string, { folder }: Pick<LowDisk, 'folder'>): string =>
  `Make room on the disk of ${folder} on ${node}, but delete nothing in pg_wal.`;
