import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import { formatList, plural } from '../../../shared/text/sentences.ts';
import type { DataLoss } from '../../core/recipes/guard/replica-comparer.ts';
import { tryRead } from '../../lib/try-read.ts';
import { tryReadNodeFile } from '../../core/recipes/losses.ts';
import { findReplica, respondsWithRole } from '../../core/recipes/manual-promotion.ts';
import type { Operator, NodeCommandResult } from '../../core/steps/step.ts';
import { queryEachDatabase } from './each-database.ts';
import { readDataFolder } from './server-location.ts';
import { type PostgresServer } from './commands.ts';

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
 * 2. Another server, the *listing server*, names the unlogged tables and their files. These files are checked on this
 *    node.
 * 3. If the listing server is a primary too (split brain), this node may have created tables that the listing lacks. So
 *    its data directory is searched for them.
 */
async function describeLossFromFiles(
  operator: Operator,
  database: DatabaseView,
  { node, kind }: Replica,
): Promise<string | null> {
  const files = { node, dataFolder: await readDataFolder(operator, node) };
  const standbySignal = await inspectDataFile(operator, files, 'standby.signal');
  const isStandby = isPresent(standbySignal);
  if (isStandby) return null;
  // `gone` means that the whole node is down, and `stopped` that only its server is.
  const isNodeDown = kind === 'gone';
  const isServerDown = isNodeDown || kind === 'stopped';
  // A clean shutdown removes `postmaster.pid`. After a crash, the unlogged tables are lost already.
  const hasCrashed = isServerDown && isPresent(await inspectDataFile(operator, files, 'postmaster.pid'));
  if (hasCrashed) return null;

  // A primary is preferred as the listing server.
  const [listingServer] = database.replicas
    .filter((one) => respondsWithRole(database, one.node))
    .toSorted((a, b) => Number(b.leads) - Number(a.leads));
  if (listingServer === undefined) return `${node} may have unlogged tables, since no server can list them`;
  const listedLoss = await describeListedTables(operator, files, listingServer.node);
  if (listedLoss !== null) return listedLoss;

  if (listingServer.leads !== true) return null;
  // The search is skipped if the node is down and its files cannot be read. Such a node has to start before it can
  // become a standby, and the action `rejoin` then queries its server for unlogged tables.
  if (isNodeDown && standbySignal === 'unreadable') return null;
  const unlistedLoss = await tryRead(describeUnlistedTables(operator, files));
  const hasSearchFailed = unlistedLoss === undefined;
  return hasSearchFailed ? `${node} may have unlogged tables, since its files cannot be read` : unlistedLoss;
}

/**
 * Asks the server on `listingNode` for the files of the unlogged tables, and describes those with content on `node`.
 */
async function describeListedTables(
  operator: Operator,
  files: ServerFiles,
  listingNode: string,
): Promise<string | null> {
  const { node } = files;
  const queryResult = await queryEachDatabase(operator, listingNode, tableFilesQuery);
  const nonEmptyTables: string[] = [];
  const unreadableTables: string[] = [];
  for (const line of splitLines(queryResult)) {
    // A line is e.g. `base/16385/16390 app.sessions`.
    const [, path, name = ''] = /^((?:base|pg_tblspc)\/[\w/]+) (.*)/.exec(line) ?? [];
    if (path === undefined) continue;
    const fileState = await inspectDataFile(operator, files, path);
    if (fileState === 'unreadable') unreadableTables.push(name);
    else if (fileState === 'non-empty') nonEmptyTables.push(name);
  }
  return (
    describeOnlyCopy(node, nonEmptyTables) ??
    describeOnlyCopy(node, unreadableTables, 'may have') ??
    describeFailedSearch(node, queryResult)
  );
}

type ServerFiles = Pick<PostgresServer, 'node' | 'dataFolder'>;

/** `unreadable` means that the engine could not tell whether the file exists. */
type FileState = 'unreadable' | 'missing' | 'empty' | 'non-empty';

const isPresent = (state: FileState): boolean => state === 'empty' || state === 'non-empty';

/** Returns the state of a file in a node's data directory. */
async function inspectDataFile(
  operator: Operator,
  { node, dataFolder }: ServerFiles,
  path: string,
): Promise<FileState> {
  const content = await tryReadNodeFile(operator, node, `${dataFolder}/${path}`);
  if (content === undefined) return 'unreadable';
  if (content === null) return 'missing';
  return content === '' ? 'empty' : 'non-empty';
}

/**
 * Searches the data directory for unlogged tables that a second primary has created during a split brain, which are
 * missing from the other primary's catalog.
 */
async function describeUnlistedTables(operator: Operator, files: ServerFiles): Promise<string | null> {
  const { node, dataFolder } = files;
  const listFolder = async (path: string) => (await operator.listFolder(node, `${dataFolder}/${path}`)) ?? [];
  const isEmpty = async (path: string) => (await inspectDataFile(operator, files, path)) === 'empty';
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
