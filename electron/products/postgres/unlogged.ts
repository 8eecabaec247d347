import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import { formatList, plural } from '../../../shared/text/sentences.ts';
import type { DataLoss } from '../../core/recipes/guard/replica-comparer.ts';
import { tryReadNodeFile, tryRead } from '../../core/recipes/losses.ts';
import { findReplica, respondsWithRole } from '../../core/recipes/manual-promotion.ts';
import type { Operator, NodeCommandResult } from '../../core/steps/step.ts';
import { postgresDataFolder } from './commands.ts';
import { queryEachDatabase } from './each-database.ts';

const tableName = "current_database() || '.' || oid::regclass";
const fromUnloggedTables = "FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r'";
/** Lists the unlogged tables that are not empty. It checks the size of the file, which needs no lock on the table. */
const nonEmptyTablesQuery = `SELECT ${tableName} ${fromUnloggedTables} AND (pg_stat_file(pg_relation_filepath(oid), true)).size > 0`;
/**
 * Lists the unlogged tables with their files. The catalog is replicated, so every replica knows where they are stored.
 */
const tableFilesQuery = `SELECT pg_relation_filepath(oid) || ' ' || ${tableName} ${fromUnloggedTables}`;

const splitLines = ({ stdout }: NodeCommandResult) => stdout.split('\n').filter((line) => line !== '');

/**
 * Returns the unlogged tables that a primary would lose together with its role, or null if it certainly has none.
 * Unlogged tables are not replicated, and PostgreSQL empties them after a crash and when it starts as a standby.
 */
export async function findUnloggedLoss(
  operator: Operator,
  database: DatabaseView,
  node: string,
): Promise<DataLoss | null> {
  const replica = findReplica(database, node);
  if (replica === undefined) return null;
  if (!respondsWithRole(database, node)) {
    const what = await describeLossFromFiles(operator, database, replica);
    return what === null
      ? null
      : { what, instead: `Bring ${node} back first, and save them or \`ALTER TABLE … SET LOGGED\`.` };
  }
  return replica.leads === true ? findUnloggedLossOnPrimary(operator, node) : null;
}

/** Like {@link findUnloggedLoss}, for a server that is known to respond as a primary. */
export async function findUnloggedLossOnPrimary(operator: Operator, node: string): Promise<DataLoss | null> {
  const printed = await queryEachDatabase(operator, node, nonEmptyTablesQuery);
  const what = describeOnlyCopy(node, splitLines(printed)) ?? describeFailedSearch(node, printed);
  return what === null ? null : { what, instead: 'Keep such a table with `ALTER TABLE … SET LOGGED`.' };
}

/**
 * Describes the unlogged tables of a server that cannot be queried, by reading its files. Another server lists the
 * tables, so that only their files have to be read. Returns null if there is nothing to lose.
 */
async function describeLossFromFiles(
  operator: Operator,
  database: DatabaseView,
  { node, kind }: Replica,
): Promise<string | null> {
  // Returns the content, null if the file does not exist, or undefined if it cannot be read.
  const read = (path: string) => tryReadNodeFile(operator, node, `${postgresDataFolder}/${path}`);
  const standbySignal = await read('standby.signal');
  // A standby has no data in unlogged tables.
  if (typeof standbySignal === 'string') return null;
  // A stopped server only has `postmaster.pid` after a crash, and then its unlogged tables are lost already.
  if ((kind === 'gone' || kind === 'stopped') && typeof (await read('postmaster.pid')) === 'string') return null;
  const [listingServer] = database.replicas
    .filter((one) => respondsWithRole(database, one.node))
    .toSorted((a, b) => Number(b.leads) - Number(a.leads));
  if (listingServer === undefined) return `${node} may have unlogged tables, since no server can list them`;
  const printed = await queryEachDatabase(operator, listingServer.node, tableFilesQuery);
  const nonEmpty: string[] = [];
  const unreadable: string[] = [];
  for (const line of splitLines(printed)) {
    // A line is e.g. `base/16385/16390 app.sessions`.
    const [, path, name = ''] = /^((?:base|pg_tblspc)\/[\w/]+) (.*)/.exec(line) ?? [];
    const content = path === undefined ? null : await read(path);
    if (content === undefined) unreadable.push(name);
    else if (content !== null && content !== '') nonEmpty.push(name);
  }
  const listedLoss =
    describeOnlyCopy(node, nonEmpty) ??
    describeOnlyCopy(node, unreadable, 'may have') ??
    describeFailedSearch(node, printed);
  // The files of this stopped node cannot be read, so it has to start before it can become a standby. `rejoin` then
  // queries its server.
  const isCheckedLater = kind === 'gone' && standbySignal === undefined;
  if (listedLoss !== null || listingServer.leads !== true || isCheckedLater) return listedLoss;
  // The listing server is a primary too, so this node may have created tables that the listing lacks.
  const unlistedLoss = await tryRead(describeUncataloguedTables(operator, node));
  return unlistedLoss === undefined ? `${node} may have unlogged tables, since its files cannot be read` : unlistedLoss;
}

/**
 * Searches the data directory for unlogged tables that a second primary has created during a split brain, which are
 * missing from the other primary's catalog.
 */
async function describeUncataloguedTables(operator: Operator, node: string): Promise<string | null> {
  const names = async (path: string) => (await operator.names(node, `${postgresDataFolder}/${path}`)) ?? [];
  const isEmpty = async (path: string) =>
    (await tryReadNodeFile(operator, node, `${postgresDataFolder}/${path}`)) === '';
  for (const database of (await names('base')).filter((name) => /^\d+$/.test(name)))
    for (const name of await names(`base/${database}`)) {
      // Each unlogged relation has an initialisation fork (`_init`). That of a table is empty, unlike those of indexes
      // and sequences.
      const file = `base/${database}/${name.replace(/_init$/, '')}`;
      if (name.endsWith('_init') && (await isEmpty(`${file}_init`)) && !(await isEmpty(file)))
        return `${node} has the only copy of an unlogged table (${file})`;
    }
  // Tablespaces cannot be searched, because they are symbolic links, which the engines do not follow.
  return (await names('pg_tblspc')).length === 0 ? null : `${node} may have unlogged tables in its tablespaces`;
}

function describeOnlyCopy(node: string, tables: readonly string[], verb = 'has'): string | null {
  if (tables.length === 0) return null;
  const names = tables.length > 5 ? [...tables.slice(0, 4), `${tables.length - 4} more`] : tables;
  return `${node} ${verb} the only copy of the unlogged ${plural(tables.length, 'table', 'tables')} ${formatList(names)}`;
}

/** Describes a search that failed in some database, or returns null if it succeeded. */
function describeFailedSearch(node: string, { exitCode, stderr }: NodeCommandResult): string | null {
  if (exitCode === 0) return null;
  const reason = /(?:FATAL|ERROR): +(.*)/.exec(stderr)?.[1] ?? stderr.trim().split('\n')[0];
  return `${node} may have unlogged tables, since a database cannot be searched: ${reason || `exit code ${exitCode}`}`;
}
