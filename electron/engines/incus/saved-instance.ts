import { createHash } from 'node:crypto';

/**
 * Returns the name of the Incus instance that holds a node's disk in a snapshot. It is a hash, because instance names
 * must be valid host names and the record's name contains other characters.
 * @param record the name of the saved node's record
 */
export const getSavedInstanceName = (record: string): string =>
  `saved-${createHash('sha256').update(record).digest('hex').slice(0, 24)}`;
