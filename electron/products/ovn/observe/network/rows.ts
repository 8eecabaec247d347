import { compareNames } from '../../../../../shared/text/name-order.ts';
import { readUuidColumn, type OvsdbRow, type OvsdbTables } from '../../../../../shared/ovsdb/rows.ts';
import type { Json } from '../../../../../shared/ovsdb/session.ts';

/** Returns the rows of `table` that a column refers to, with their UUIDs. References to missing rows are skipped. */
export function resolveReferences(
  tables: OvsdbTables,
  table: string,
  column: Json | undefined,
): readonly [string, OvsdbRow][] {
  const rows = tables.getTable(table);
  return readUuidColumn(column).flatMap((id) => {
    const row = rows.get(id);
    return row === undefined ? [] : [[id, row] as [string, OvsdbRow]];
  });
}

/** Returns the UUIDs of the load balancers of a switch or router, including those of its load balancer groups. */
export function listLoadBalancerIds(northbound: OvsdbTables, row: OvsdbRow): readonly string[] {
  const groups = resolveReferences(northbound, 'Load_Balancer_Group', row['load_balancer_group']).map(
    ([, group]) => group,
  );
  return [...new Set([row, ...groups].flatMap((one) => readUuidColumn(one['load_balancer'])))].toSorted();
}

/** Sorts by name. Ties are broken by UUID, so that the order does not depend on which server sent the rows. */
export function sortRowsByName<T extends { readonly name: string; readonly id: string }>(
  items: readonly T[],
): readonly T[] {
  return items.toSorted((a, b) => compareNames(a.name, b.name) || (a.id < b.id ? -1 : 1));
}

/** Sorts by priority, highest first. Ties are broken by UUID. */
export function sortRowsByPriority<T extends { readonly priority: number; readonly id: string }>(
  items: readonly T[],
): T[] {
  return items.toSorted((a, b) => b.priority - a.priority || (a.id < b.id ? -1 : 1));
}
