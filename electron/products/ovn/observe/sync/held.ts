import type { Replica } from '../../../../../shared/model/database.ts';

/**
 * The path of a socket that does not exist. Actions make an active OVSDB server a backup of it to hold its writes: the
 * server keeps its rows, and becomes read-only.
 */
export const nonexistentSocket = '/run/nowhere';

/**
 * Whether a server is held: it was active until an action made it read-only by pointing it at
 * {@link nonexistentSocket}. Unlike other backups, it can be the only server that has a row.
 */
export const isHeldReadOnly = (replica: Replica | undefined): boolean =>
  replica?.sync?.from.startsWith(`unix:${nonexistentSocket}`) === true;
