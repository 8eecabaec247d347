import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import { formatList, plural } from '../../../shared/text/sentences.ts';
import type { DataLoss } from '../../core/recipes/guard/replica-comparer.ts';
import { tryReadNodeFile, tryRead } from '../../core/recipes/losses.ts';
import { findReplica, respondsWithRole } from '../../core/recipes/manual-promotion.ts';
import type { Operator, NodeCommandResult } from '../../core/steps/step.ts';
import { postgresDataFolder } from './commands.ts';
import { queryEachDatabase } from './each-database.ts';

const tableNameSql = "current_database() || '.' || oid::regclass";
const fromUnloggedTables = "FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r'";
/** Lists the unlogged tables that are not empty. It checks the size of the file, which needs no lock on the table. */
const nonEmptyTablesQuery = `SELECT ${tableNameSql} ${fromUnloggedTables} AND (pg_stat_file(pg_relation_filepath(oid), true)).size > 0`;
/**
 * Lists the unlogged tables with their files. The catalog is replicated, so every replica knows where they are stored.
 */
const tableFilesQuery = `SELECT pg_relation_filepath(oid) || ' ' || ${tableNameSql} ${fromUnloggedTables}`;

const splitLines = ({ stdout }: NodeCommandResult) => stdout.split('\n').filter((line) => line !== '');

/**
 * Describes the unlogged tables that a primary would lose together with its role, or returns null if it certainly has
 * none. Unlogged tables are not replicated, and PostgreSQL empties them after a crash and when it starts as a standby.
 * A server that responds is queried, and otherwise its files are read.
 */
export async function findUnloggedLoss(
  operator: Operator,
  database: DatabaseView,
  node: string,
): Promise<DataLoss | null> {
  const replica = findReplica(database, node);
  if (replica === undefined) return null;
  if (!respondsWithRole(database, node)) {
    const description = await describeLossFromFiles(operator, database, replica);
    return description === null
      ? null
      : {
          description,
          advice: `Bring ${node} back first, and save them or \`ALTER TABLE … SET LOGGED\`.`,
        };
  }
  return replica.leads === true ? findUnloggedLossOnPrimary(operator, node) : null;
}

/** Like {@link findUnloggedLoss}, for a server that is known to respond as a primary. */
export async function findUnloggedLossOnPrimary(operator: Operator, node: string): Promise<DataLoss | null> {
  const queryResult = await queryEachDatabase(operator, node, nonEmptyTablesQuery);
  const description = describeOnlyCopy(node, splitLines(queryResult)) ?? describeFailedSearch(node, queryResult);
  return description === null ? null : { description, advice: 'Keep such a table with `ALTER TABLE … SET LOGGED`.' };
}

/**
 * Describes the unlogged tables of a server that cannot be queried, by reading its files. Returns null if there is
 * nothing to lose.
 * 1. A standby and a crashed server have nothing to lose.
 * 2. Another server, preferably a primary, lists the unlogged tables, and their files on this node are checked for
 *    content.
 * 3. If that other server is a primary too, this node's data directory is searched for further tables.
 */
async function describeLossFromFiles(
  operator: Operator,
  database: DatabaseView,
  { node, kind }: Replica,
): Promise<string | null> {
  // Returns the content, null if the file does not exist, or undefined if it cannot be read.
  const readDataFile = (path: string) => tryReadNodeFile(operator, node, `${postgresDataFolder}/${path}`);
  const standbySignal = await readDataFile('standby.signal');
  // A standby has no data in unlogged tables.
  const isStandby = typeof standbySignal === 'string';
  if (isStandby) return null;
  const isNodeDown = kind === 'gone';
  const isServerDown = isNodeDown || kind === 'stopped';
  // A stopped server only has `postmaster.pid` after a crash, and then its unlogged tables are lost already.
  const hasCrashed = isServerDown && typeof (await readDataFile('postmaster.pid')) === 'string';
  if (hasCrashed) return null;
  const [listingServer] = database.replicas
    .filter((one) => respondsWithRole(database, one.node))
    .toSorted((a, b) => Number(b.leads) - Number(a.leads));
  if (listingServer === undefined) return `${node} may have unlogged tables, since no server can list them`;
  const queryResult = await queryEachDatabase(operator, listingServer.node, tableFilesQuery);
  const nonEmptyTables: string[] = [];
  const unreadableTables: string[] = [];
  for (const line of splitLines(queryResult)) {
    // A line is e.g. `base/16385/16390 app.sessions`.
    const [, path, name = ''] = /^((?:base|pg_tblspc)\/[\w/]+) (.*)/.exec(line) ?? [];
    const content = path === undefined ? null : await readDataFile(path);
    if (content === undefined) unreadableTables.push(name);
    else if (content !== null && content !== '') nonEmptyTables.push(name);
  }
  const listedLoss =
    describeOnlyCopy(node, nonEmptyTables) ??
    describeOnlyCopy(node, unreadableTables, 'may have') ??
    describeFailedSearch(node, queryResult);
  // A node that is down and unreadable has to start before it can become a standby. The action `rejoin` then queries
  // its server, so no further search is needed here.
  const isUnreadable = standbySignal === undefined;
  const isCheckedLater = isNodeDown && isUnreadable;
  if (listedLoss !== null || listingServer.leads !== true || isCheckedLater) return listedLoss;
  // The listing server is a primary too, so this node may have created tables that the listing lacks.
  const unlistedLoss = await tryRead(describeUnlistedTables(operator, node));
  const hasSearchFailed = unlistedLoss === undefined;
  return hasSearchFailed ? `${node} may have unlogged tables, since its files cannot be read` : unlistedLoss;
}

/**
 * Searches the data directory for unlogged tables that a second primary has created during a split brain, which are
 * missing from the other primary's catalog.
 */
async function describeUnlistedTables(operator: Operator, node: string): Promise<string | null> {
  const listFolder = async (path: string) => (await operator.listFolder(node, `${postgresDataFolder}/${path}`)) ?? [];
  const isEmpty = async (path: string) =>
    (await tryReadNodeFile(operator, node, `${postgresDataFolder}/${path}`)) === '';
  for (const database of (await listFolder('base')).filter((name) => /^\d+$/.test(name)))
    for (const name of await listFolder(`base/${database}`)) {
      // Each unlogged relation has a file `…_init`. That file is empty for a table, but not for an index or a sequence.
      const file = `base/${database}/${name.replace(/_init$/, '')}`;
      if (name.endsWith('_init') && (await isEmpty(`${file}_init`)) && !(await isEmpty(file)))
        return `${node} has the only copy of an unlogged table (${file})`;
    }
  // Tablespaces cannot be searched, because they are symbolic links, which the engines do not follow.
  return (await listFolder('pg_tblspc')).length === 0 ? null : `${node} may have unlogged tables in its tablespaces`;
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
