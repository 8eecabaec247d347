import type { TranscriptPassage } from './prompts.ts';
import type { SqlClient } from '../../../../core/recipes/sql-client.ts';
import type { ParseContext } from '../parse-context.ts';

const keywords =
  'SELECT|INSERT|UPDATE|DELETE|CREATE|ALTER|DROP|GRANT|REVOKE|SHOW|SET|RESET|BEGIN|WITH|TABLE|TRUNCATE|COPY|EXPLAIN|VACUUM|ANALYZE|CHECKPOINT|CALL|DO';

type Recipes = Pick<ParseContext, 'recipe' | 'recipes'>;

/** Returns the SQL client of the walkthrough's recipe, or null if its labs cannot run SQL or the recipe is unknown. */
export const findSqlClient = ({ recipe, recipes }: Recipes): SqlClient | null =>
  (recipe && recipes.get(recipe.kind)?.sql) ?? null;

/**
 * Returns the SQL clients of all recipes. SQL is recognised even in labs that cannot run it, so that the author gets a
 * clear error.
 */
const allClients = ({ recipes }: Recipes) => [...recipes.values()].flatMap(({ sql }) => sql ?? []);

/** Whether the language of a fence is SQL. */
export const isSqlLanguage = (language: string, context: Recipes): boolean =>
  language === 'sql' || allClients(context).some(({ languages }) => languages.includes(language));

/**
 * Whether a code block is meant for a database and not for a shell. Some keywords are also shell commands, e.g. `set`
 * and `truncate`, so they must be in capitals unless the fence's language is SQL.
 */
export function isSql(text: string, language: string, context: Recipes): boolean {
  // Skip leading SQL comments.
  const start = text.replace(/^(?:\s*--.*\n)*\s*/, '');
  const hasSqlLanguage = isSqlLanguage(language, context);
  // Matches a prompt such as `postgres=# `.
  const hasSqlPrompt = /^\w+=[#>] /.test(start);
  const beginsWithKeyword = new RegExp(`^(?:${keywords})(?:[\\s;]|$)`, hasSqlLanguage ? 'i' : '').test(start);
  if (hasSqlPrompt || beginsWithKeyword) return true;
  // An SQL fence can also have a client's command such as `\dt`, or another statement, unless it calls the client
  // itself.
  const callsClient = allClients(context).some(({ program }) => start.split(/\W/).includes(program));
  return hasSqlLanguage && (start.startsWith('\\') || (start.trimEnd().endsWith(';') && !callsClient));
}

/**
 * Converts an SQL block to passages: the shell command that runs the SQL with the recipe's client, and the output that
 * the block shows between its prompts, if any.
 * @param isSaved whether the command's output is saved in a variable
 */
export function toSqlPassages(text: string, isSaved: boolean, context: Recipes): readonly TranscriptPassage[] {
  // If the recipe has no client, the caller reports that. Any client then serves to parse the block.
  const client = findSqlClient(context) ?? allClients(context)[0];
  const { line, printed } = client?.command(text, isSaved) ?? { line: text, printed: '' };
  return [
    { is: 'command', text: line, line: 0 },
    ...(printed === '' ? [] : [{ is: 'output', text: printed, line: 0 } as const]),
  ];
}
