import type { Replica } from '../../../../../shared/model/database.ts';

/** A socket that does not exist. A backup of it keeps its rows, and can only be read. */
export const nowhere = '/run/nowhere';

/**
 * Whether a server was active until an action made it refuse writes. Unlike other backups, it can have the only copy of
 * a row.
 */
export const isHeld = (replica: Replica | undefined): boolean =>
  replica?.sync?.from.startsWith(`unix:${nowhere}`) === true;
