import { compareNames } from '../../../../../shared/text/name-order.ts';
import type { Observed } from '../../../../../shared/model/lab.ts';
import { elements, text, type Tables } from '../../../../../shared/ovsdb/rows.ts';
import type { TableRequests } from '../../observe/ovsdb/monitors.ts';
import type { Member } from '../../observe/sources.ts';

/** The followed tables of the cluster database of our MicroOVN (resources/images/microovn/microovn.ovsschema). */
export const memberTables: TableRequests = {
  Member: { columns: ['name', 'address', 'role', 'services', 'planned'], sets: ['services', 'planned'] },
};

/**
 * Members by name, with role and status as the product prints them.
 * @param statusOf see `member-status.ts`
 */
export function readMembers(
  tables: Tables,
  observed: Observed,
  statusOf: (member: string) => string | null,
): readonly Member[] {
  return [...tables.table('Member').values()]
    .map((row) => ({
      member: {
        ...observed,
        name: text(row['name']),
        address: text(row['address']),
        role: text(row['role']),
        status: statusOf(text(row['name'])),
        ...(elements(row['planned']).length > 0 ? { joining: true as const } : {}),
      },
      services: elements(row['services']).map(String).toSorted(),
    }))
    .toSorted((a, b) => compareNames(a.member.name, b.member.name));
}
