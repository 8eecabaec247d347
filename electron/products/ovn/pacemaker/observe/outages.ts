import type { DatabaseView, Outage } from '../../../../../shared/model/database.ts';
import { holdersOf } from '../../../../../shared/model/holders.ts';
import type { EntityView } from '../../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../../shared/verdict/quorum.ts';
import { listed } from '../../../../../shared/text/sentences.ts';

/**
 * Why clients cannot write though a copy is active: they only know the virtual IP address, and it is not on the active node. Null if it is.
 * @param addresses the resources with that address; empty if they are not known
 */
export function addressOutage(database: DatabaseView, addresses: readonly EntityView[]): Outage | null {
  const { leader } = quorumOf(database);
  if (leader === null) return null;
  for (const entity of addresses) {
    const holders = holdersOf(entity);
    if (holders.includes(leader)) continue;
    const where = holders.length === 0 ? 'is on no node' : `is on ${listed(holders)}, but ${leader} is active`;
    return { why: `${entity.name} ${where}` };
  }
  return null;
}
