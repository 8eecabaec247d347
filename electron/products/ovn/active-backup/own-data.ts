import { createHash } from 'node:crypto';
import type { Operator } from '../../../steps/step.ts';
import type { Rows } from '../observe/sync/rows.ts';
import { rowsOn, withoutTestRows } from '../ovsdb-copies.ts';

/** The columns in which northd reports the state of the Southbound (ovn-nb(5)). They change without any client. */
const statusColumns: Readonly<Record<string, readonly string[]>> = {
  NB_Global: ['nb_cfg_timestamp', 'sb_cfg', 'sb_cfg_timestamp', 'hv_cfg', 'hv_cfg_timestamp'],
  Logical_Switch_Port: ['up'],
  Logical_Router_Port: ['status'],
};

/** A digest of what clients have written to the Northbound, apart from the test client. @param rows of `readBackup` */
export function digestOfRows(rows: Rows): string {
  const lines = [...withoutTestRows(rows)].map(([uuid, { table, digest }]) => {
    const columns = JSON.parse(digest) as readonly (readonly [string, unknown])[];
    const written = columns.filter(([name]) => statusColumns[table]?.includes(name) !== true);
    return `${uuid} ${JSON.stringify(written)}`;
  });
  return createHash('sha256').update(lines.toSorted().join('\n')).digest('hex');
}

/** The same for the server of a node. northd derives the Southbound from it. @throws LabError 'command/*' | 'source/unreadable' */
export const digestOf = async (operator: Operator, node: string): Promise<string> =>
  digestOfRows(await rowsOn(operator, node, { id: 'nb', short: 'OVN NB' }));
