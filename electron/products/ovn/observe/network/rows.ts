import { compareNames } from '../../../../../shared/text/name-order.ts';
import { references, type Row, type Tables } from '../../../../../shared/ovsdb/rows.ts';
import type { Json } from '../../../../../shared/ovsdb/session.ts';

/** The rows of a table that a column refers to, with their UUIDs. */
export function referred(tables: Tables, table: string, column: Json | undefined): readonly [string, Row][] {
  const rows = tables.table(table);
  return references(column).flatMap((id) => {
    const row = rows.get(id);
    return row === undefined ? [] : [[id, row] as [string, Row]];
  });
}

/** The UUIDs of the load balancers of a switch or router, including those of its groups. */
export function loadBalancersOf(northbound: Tables, row: Row): readonly string[] {
  const groups = referred(northbound, 'Load_Balancer_Group', row['load_balancer_group']).map(([, group]) => group);
  return [...new Set([row, ...groups].flatMap((one) => references(one['load_balancer'])))].toSorted();
}

/** Rows of the same name keep their order, whichever server has sent them. */
export function byName<T extends { readonly name: string; readonly id: string }>(items: readonly T[]): readonly T[] {
  return items.toSorted((a, b) => compareNames(a.name, b.name) || (a.id < b.id ? -1 : 1));
}

/** Highest first. */
export function byPriority<T extends { readonly priority: number; readonly id: string }>(items: readonly T[]): T[] {
  return items.toSorted((a, b) => b.priority - a.priority || (a.id < b.id ? -1 : 1));
}
