import * as v from 'valibot';
import { LabError } from '../../../shared/errors.ts';
import { isCutFrom } from '../../../shared/model/database.ts';
import { inSync } from '../../../shared/verdict/activity.ts';
import { tallyOf } from '../../../shared/verdict/quorum.ts';
import type { Copies } from '../../core/recipes/guard/copies.ts';
import { replicaOn } from '../../core/recipes/promote-by-hand.ts';
import type { Operator } from '../../core/steps/step.ts';
import { isCanaryRow } from './client/rows.ts';
import { difference, rowWords } from './observe/sync/behind.ts';
import type { KnownRow, Rows } from './observe/sync/rows.ts';
import { on } from '../../core/recipes/commands.ts';
import { watchRow } from './watch-row.ts';

/** One of OVN's databases, in a recipe where backups copy an active server. */
export interface Database {
  readonly id: string;
  readonly short: string;
}

/** Compares row by row, since OVSDB has no positions. */
export const ovsdbCopies: Copies = {
  lacks: (operator, { database, source, keeper }) => {
    const keeps = replicaOn(database, keeper);
    const active = tallyOf(database).leaders.filter((node) => node === source || !isCutFrom(keeps, node));
    const isSource = keeps?.leads === false && active.join() === source;
    if (!isSource) return onlyOn(operator, database, source, keeper);
    return notCopied(operator, database, source, keeper, {
      timeout: inSync(database).includes(keeps) ? catchUp.limit : 0,
    });
  },
};

/** Milliseconds for which rows can be on their way to a backup. `held`: after its source has closed all connections. */
export const catchUp = { limit: 5000, held: 500 } as const;

/**
 * Prints all rows in the format of a database file. `ovsdb-server` can start from it, and `ovsdb-client restore` reads
 * it.
 */
export const backupWords = ({ id }: Database, socket = `/var/run/ovn/ovn${id}_db.sock`): readonly string[] => [
  'ovsdb-client',
  '--timeout=20',
  'backup',
  `unix:${socket}`,
];

const transaction = v.record(v.string(), v.unknown());
const table = v.record(v.string(), v.record(v.string(), v.unknown()));

/**
 * Reads the output of `ovsdb-client backup`: a header and a line of JSON for the schema, then the same for all rows,
 * without ephemeral columns (ovsdb(5), OVS 3.1 and 3.5).
 * @throws LabError 'source/unreadable'
 */
export function readBackup(text: string): Rows {
  const [, data] = text.split('\n').filter((line) => line.startsWith('{'));
  const rows = new Map<string, KnownRow>();
  try {
    for (const [name, content] of Object.entries(v.parse(transaction, JSON.parse(data ?? '')))) {
      if (name.startsWith('_')) continue;
      for (const [uuid, row] of Object.entries(v.parse(table, content))) {
        const columns = Object.entries(row).filter(([column]) => !column.startsWith('_'));
        const known = [row['name'], row['logical_port']].find((one) => typeof one === 'string');
        const digest = JSON.stringify(columns.toSorted(([a], [b]) => (a < b ? -1 : 1)));
        rows.set(uuid, { table: name, name: known ?? '', digest });
      }
    }
  } catch (cause) {
    throw new LabError('source/unreadable', 'The output of `ovsdb-client backup` cannot be read.', { cause });
  }
  return rows;
}

/** All rows that the server of a node has. @throws LabError 'command/*' | 'source/unreadable' */
export async function rowsOn(operator: Operator, node: string, database: Database, socket?: string): Promise<Rows> {
  return readBackup(await operator.read(on(node, ...backupWords(database, socket))));
}

/**
 * The writes of an active server that a backup lacks, as a sentence without its full stop. Null if there are none. Rows
 * that clients change meanwhile do not count, because they are on their way.
 * @param timeout milliseconds in which the backup can still get the others
 * @param socket of the active server, if that is not the usual one
 * @throws LabError 'command/*' | 'source/unreadable'
 */
export async function notCopied(
  operator: Operator,
  database: Database,
  active: string,
  backup: string,
  { timeout = 0, socket }: { readonly timeout?: number; readonly socket?: string } = {},
): Promise<string | null> {
  const before = await rowsOn(operator, active, database, socket);
  const copy = await rowsOn(operator, backup, database);
  if (Object.values(difference(before, copy)).flat().length === 0) return null;
  const after = await rowsOn(operator, active, database, socket);
  const differs = (rows: Rows, uuid: string) => rows.get(uuid)?.digest !== after.get(uuid)?.digest;
  let open = [...new Map([...copy, ...after])].filter(([uuid]) => !differs(before, uuid) && differs(copy, uuid));
  const deadline = Date.now() + timeout;
  // A row that has come and gone between the two readings is still on the backup, so that is read again, too.
  for (let [first] = open; first !== undefined; [first] = open) {
    const [uuid, { table }] = first;
    const left = deadline - Date.now();
    const changes = left > 0 ? await watchRow(operator, backup, database, { table, uuid }) : null;
    const now = await rowsOn(operator, backup, database);
    open = open.filter(([one]) => differs(now, one));
    if (changes === null) break;
    if (differs(now, uuid)) await changes(left);
  }
  const rows = open.map(([, row]) => row);
  return rows.length === 0 ? null : `${database.short} on ${backup} lacks writes of ${active} to ${rowWords(rows)}`;
}

/**
 * What one copy has and another lacks, if neither follows the other. OVSDB has no positions in a log. So rows with
 * different contents, and deleted ones, only count if the copy's file was written later, or if that is not known.
 * @throws LabError 'command/*' | 'source/unreadable'
 */
export async function onlyOn(
  operator: Operator,
  database: Database,
  node: string,
  other: string,
): Promise<string | null> {
  const { missing, changed, surplus } = difference(
    withoutTestRows(await rowsOn(operator, node, database)),
    withoutTestRows(await rowsOn(operator, other, database)),
  );
  const unclear = [...changed, ...surplus];
  const [own, theirs] =
    unclear.length === 0
      ? [0, 0]
      : [await writtenAt(operator, database, node), await writtenAt(operator, database, other)];
  const isNewer = own === null || theirs === null || own > theirs;
  const rows = [...missing, ...(isNewer ? unclear : [])];
  return rows.length === 0 ? null : `${database.short} on ${other} lacks writes of ${node} to ${rowWords(rows)}`;
}

/** The rows of {@link readBackup} without those of drills and experiments, whose loss costs the user nothing. */
export const withoutTestRows = (rows: Rows): Rows =>
  new Map(
    [...rows].filter(
      ([, { table, digest }]) => !isCanaryRow(table, Object.fromEntries(JSON.parse(digest) as [string, unknown][])),
    ),
  );

/**
 * Lines of a database file that change more than rows of test clients: another table, or a row of `DNS` that is not
 * deleted and not theirs.
 */
const ownRecord = String.raw`"(?!DNS")[A-Z]\w*":\{|^(?!.*"quorate-canary").*-[0-9a-f]{12}":\{`;

/**
 * When the last transaction was written, in ms. Those of test clients do not count: a copy on which one keeps writing
 * would always seem the newer. Null if a compaction has rewritten the file since (ovsdb(5): its record has such a
 * comment).
 */
async function writtenAt(operator: Operator, { id }: Database, node: string): Promise<number | null> {
  const script = `grep -P "$1" "$0" | tail -n 1 | grep -v '"_comment":"compact' | grep -oP '"_date":\\K\\d+' || true`;
  const printed = await operator.run(on(node, 'sh', '-c', script, `/var/lib/ovn/ovn${id}_db.db`, ownRecord));
  return printed === '' ? null : Number(printed);
}
