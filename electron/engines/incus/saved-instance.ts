import { createHash } from 'node:crypto';

/**
 * Returns the name of the Incus instance that holds a node's disk in a snapshot.
 * @param recordName the name under which the snapshot records the node. It is hashed, because it has characters that an
 *   instance name must not have
 */
export const getSavedInstanceName = (recordName: string): string =>
  `saved-${createHash('sha256').update(recordName).digest('hex').slice(0, 24)}`;
