import type { Replica } from '../../../../../shared/model/replica.ts';

/**
 * The path of a socket that does not exist. To stop the writes of an active OVSDB server, an action tells it to
 * replicate from this socket. The server then keeps its rows, and becomes a read-only backup.
 */
export const nonexistentSocket = '/run/nowhere';

/**
 * Whether a server is held: it was active until an action made it read-only by pointing it at
 * {@link nonexistentSocket}. Unlike other backups, it can be the only server that has a row.
 */
export const isHeldReadOnly = (replica: Replica | undefined): boolean =>
  replica?.sync?.from.startsWith(`unix:${nonexistentSocket}`) === true;
