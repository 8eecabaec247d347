import { createHash } from 'node:crypto';

/**
 * Name of the instance with the disk of a saved node. Names of instances are host names, so that of the record has
 * characters they cannot have.
 * @param record name of the saved node's record
 */
export const savedInstance = (record: string): string =>
  `saved-${createHash('sha256').update(record).digest('hex').slice(0, 24)}`;
