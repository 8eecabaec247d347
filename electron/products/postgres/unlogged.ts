import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import { listed, plural } from '../../../shared/text/sentences.ts';
import type { Loss } from '../../core/recipes/guard/copies.ts';
import { fileIfReadable, ifReadable } from '../../core/recipes/losses.ts';
import { replicaOn, responds } from '../../core/recipes/promote-by-hand.ts';
import type { Operator, Printed } from '../../core/steps/step.ts';
import { dataFolder } from './commands.ts';
import { inEachDatabase } from './each-database.ts';

const tableName = "current_database() || '.' || oid::regclass";
const unlogged = "FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r'";
/** The size of the file needs no lock on the table. */
const filled = `SELECT ${tableName} ${unlogged} AND (pg_stat_file(pg_relation_filepath(oid), true)).size > 0`;
/** The catalog is replicated, so every copy knows where such a table is stored. */
const withFiles = `SELECT pg_relation_filepath(oid) || ' ' || ${tableName} ${unlogged}`;

const linesOf = ({ stdout }: Printed) => stdout.split('\n').filter((line) => line !== '');

/**
 * What a primary loses with its role, apart from commits. Unlogged tables are not replicated, and PostgreSQL empties
 * them after a crash, and when it starts as a standby. Null if it is certain that there are none.
 */
export async function unloggedLoss(operator: Operator, database: DatabaseView, node: string): Promise<Loss | null> {
  const own = replicaOn(database, node);
  if (own === undefined) return null;
  if (!responds(database, node)) {
    const what = await inFiles(operator, database, own);
    return what === null
      ? null
      : { what, instead: `Bring ${node} back first, and save them or \`ALTER TABLE … SET LOGGED\`.` };
  }
  return own.leads === true ? unloggedOnPrimary(operator, node) : null;
}

/** The same for a server that is known to respond as a primary. */
export async function unloggedOnPrimary(operator: Operator, node: string): Promise<Loss | null> {
  const printed = await inEachDatabase(operator, node, filled);
  const what = onlyCopy(node, linesOf(printed)) ?? unsearched(node, printed);
  return what === null ? null : { what, instead: 'Keep such a table with `ALTER TABLE … SET LOGGED`.' };
}

/** For a server that cannot be asked. Another one lists the tables, so that only their files are read. */
async function inFiles(operator: Operator, database: DatabaseView, { node, kind }: Replica): Promise<string | null> {
  const read = (path: string) => fileIfReadable(operator, node, `${dataFolder}/${path}`);
  const signal = await read('standby.signal');
  if (typeof signal === 'string') return null;
  // Only a crash leaves this file, and then no start brings the rows back.
  if ((kind === 'gone' || kind === 'stopped') && typeof (await read('postmaster.pid')) === 'string') return null;
  const [other] = database.replicas
    .filter((one) => responds(database, one.node))
    .toSorted((a, b) => Number(b.leads) - Number(a.leads));
  if (other === undefined) return `${node} may have unlogged tables, since no server can list them`;
  const printed = await inEachDatabase(operator, other.node, withFiles);
  const [found, unknown]: [string[], string[]] = [[], []];
  for (const line of linesOf(printed)) {
    const [, path, name = ''] = /^((?:base|pg_tblspc)\/[\w/]+) (.*)/.exec(line) ?? [];
    const content = path === undefined ? null : await read(path);
    if (content === undefined) unknown.push(name);
    else if (content !== null && content !== '') found.push(name);
  }
  const listedLoss = onlyCopy(node, found) ?? onlyCopy(node, unknown, 'may have') ?? unsearched(node, printed);
  // Such a node cannot be made a standby before it starts, so `rejoin` asks its server then.
  const isAskedLater = kind === 'gone' && signal === undefined;
  if (listedLoss !== null || other.leads !== true || isAskedLater) return listedLoss;
  const unlistedLoss = await ifReadable(unlisted(operator, node));
  return unlistedLoss === undefined ? `${node} may have unlogged tables, since its files cannot be read` : unlistedLoss;
}

/** For tables that a second primary has created during a split, which the catalog of the other one lacks. */
async function unlisted(operator: Operator, node: string): Promise<string | null> {
  const names = async (path: string) => (await operator.names(node, `${dataFolder}/${path}`)) ?? [];
  const isEmpty = async (path: string) => (await fileIfReadable(operator, node, `${dataFolder}/${path}`)) === '';
  for (const database of (await names('base')).filter((name) => /^\d+$/.test(name)))
    for (const name of await names(`base/${database}`)) {
      // Each unlogged relation has an initialization fork. That of a table is empty, unlike those of indexes and
      // sequences.
      const file = `base/${database}/${name.replace(/_init$/, '')}`;
      if (name.endsWith('_init') && (await isEmpty(`${file}_init`)) && !(await isEmpty(file)))
        return `${node} has the only copy of an unlogged table (${file})`;
    }
  // These are links, which the engines do not follow.
  return (await names('pg_tblspc')).length === 0 ? null : `${node} may have unlogged tables in its tablespaces`;
}

function onlyCopy(node: string, tables: readonly string[], has = 'has'): string | null {
  if (tables.length === 0) return null;
  const names = tables.length > 5 ? [...tables.slice(0, 4), `${tables.length - 4} more`] : tables;
  return `${node} ${has} the only copy of the unlogged ${plural(tables.length, 'table', 'tables')} ${listed(names)}`;
}

function unsearched(node: string, { exitCode, stderr }: Printed): string | null {
  if (exitCode === 0) return null;
  const reason = /(?:FATAL|ERROR): +(.*)/.exec(stderr)?.[1] ?? stderr.trim().split('\n')[0];
  return `${node} may have unlogged tables, since a database cannot be searched: ${reason || `exit code ${exitCode}`}`;
}
