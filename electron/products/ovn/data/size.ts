import type { DataCount } from '../../../../shared/model/data.ts';
import { readMapColumn } from '../../../../shared/ovsdb/rows.ts';
import { plural } from '../../../../shared/text/sentences.ts';
import type { OvsdbContents } from './contents.ts';

/** The tables by which users recognise their network, each with the singular and plural of its rows. */
const mainTables: readonly (readonly [table: string, singularNoun: string, pluralNoun: string])[] = [
  ['Logical_Switch', 'switch', 'switches'],
  ['Logical_Switch_Port', 'switch port', 'switch ports'],
  ['Logical_Router', 'router', 'routers'],
  ['NAT', 'NAT rule', 'NAT rules'],
  ['ACL', 'ACL', 'ACLs'],
  ['Port_Group', 'port group', 'port groups'],
  ['Address_Set', 'address set', 'address sets'],
  ['Load_Balancer', 'load balancer', 'load balancers'],
];

/**
 * Counts the main objects of a Northbound, for summaries such as `3 switches`. If it has none of them, counts its other
 * rows.
 */
export function countNorthboundObjects(contents: OvsdbContents): readonly DataCount[] {
  const fallbackTables = contents.tables
    .filter((table) => !['NB_Global', 'Connection', 'SSL'].includes(table))
    .map((table) => [table, `row of ${table}`, `rows of ${table}`] as const);
  const mainTablesWithRows = mainTables.filter(([table]) => contents.rows(table).size > 0);
  return (mainTablesWithRows.length > 0 ? mainTablesWithRows : fallbackTables).map(
    ([table, singularNoun, pluralNoun]) => {
      const count = contents.rows(table).size;
      return { kind: table, count, text: `${count.toLocaleString('en')} ${plural(count, singularNoun, pluralNoun)}` };
    },
  );
}

/**
 * The memory that one row of each table costs, mostly through its logical flows. It applies to the node that has both
 * leaders and ovn-northd.
 */
const rowKiBByTable: Readonly<Record<string, number>> = {
  Logical_Switch: 60,
  Logical_Switch_Port: 125,
  Logical_Router: 300,
  Logical_Router_Port: 400,
  NAT: 150,
  ACL: 50,
};
const otherRowKiB = 10;
/** The memory that each virtual IP address of a load balancer costs. */
const vipKiB = 100;
/**
 * The memory that a row takes in all programs that hold it, as a multiple of its size as JSON. This matters for large
 * address sets.
 */
const memoryPerJsonByte = 40;

/**
 * Memory grows faster than the sum of the row costs, because the flows of routers and groups grow with the number of
 * ports. When that sum reaches this value, the estimate is twice the sum.
 */
const doublingPointMiB = 8000;
/** The fraction of the old network that is still in memory while the new one is loaded. */
const overlapFraction = 0.45;

/**
 * Estimates the peak memory that loading a network adds to an idle node. It is fitted to stay a little above what OVN
 * 25.03 took on Raft:
 *
 * | network | MiB |
 * |---|---|
 * | 1,000 empty switches | 39 |
 * | 1,000 ports with port security | 93 |
 * | 150 routers, each with a switch | 97 |
 * | 3,000 ACLs | 118 |
 * | a cloud of 600 ports | 127 |
 * | a cloud of 600 ports that replaces an equal one | 207 |
 * | a cloud of 6,000 ports | 1,610 |
 */
export const estimateLoadMemoryMiB = (newNetwork: OvsdbContents, oldNetwork: OvsdbContents): number =>
  Math.ceil(estimateMemoryMiB(newNetwork) + overlapFraction * estimateMemoryMiB(oldNetwork));

/**
 * Sums the cost of each row (by its table, its load balancer addresses and its text), and adds the superlinear growth.
 */
function estimateMemoryMiB(contents: OvsdbContents): number {
  let sumKiB = 0;
  for (const table of contents.tables)
    for (const row of contents.rows(table).values())
      sumKiB +=
        (rowKiBByTable[table] ?? otherRowKiB) +
        readMapColumn(row['vips']).size * vipKiB +
        (JSON.stringify(row).length * memoryPerJsonByte) / 1024;
  const sumMiB = sumKiB / 1024;
  return sumMiB * (1 + sumMiB / doublingPointMiB);
}
