import type { TranscriptPassage } from './prompts.ts';
import type { SqlClient } from '../../../../core/recipes/sql-client.ts';
import type { ParseContext } from '../parse-context.ts';

const keywords =
  'SELECT|INSERT|UPDATE|DELETE|CREATE|ALTER|DROP|GRANT|REVOKE|SHOW|SET|RESET|BEGIN|WITH|TABLE|TRUNCATE|COPY|EXPLAIN|VACUUM|ANALYZE|CHECKPOINT|CALL|DO';

type RecipeContext = Pick<ParseContext, 'recipe' | 'recipes'>;

/** Returns the SQL client of the walkthrough's recipe, or null if its labs cannot run SQL or the recipe is unknown. */
export const findSqlClient = ({ recipe, recipes }: RecipeContext): SqlClient | null =>
  recipe ? (recipes.get(recipe.kind)?.sql ?? null) : null;

/**
 * Returns the SQL clients of all recipes. SQL is recognised even in labs that cannot run it, so that the author gets a
 * clear error.
 */
const listAllSqlClients = ({ recipes }: RecipeContext) => [...recipes.values()].flatMap(({ sql }) => sql ?? []);

/** Whether the language tag of a Markdown code block is SQL. */
export const isSqlLanguage = (language: string, context: RecipeContext): boolean =>
  language === 'sql' || listAllSqlClients(context).some(({ languages }) => languages.includes(language));

/**
 * Whether a code block is meant for a database and not for a shell. Some keywords are also shell commands, e.g. `set`
 * and `truncate`, so they must be in capitals unless the block's language is SQL.
 */
export function isSql(text: string, language: string, context: RecipeContext): boolean {
  // Skip leading SQL comments.
  const statements = text.replace(/^(?:\s*--.*\n)*\s*/, '');
  const hasSqlLanguage = isSqlLanguage(language, context);
  // Matches a prompt such as `postgres=# `.
  const hasSqlPrompt = /^\w+=[#>] /.test(statements);
  const beginsWithKeyword = new RegExp(`^(?:${keywords})(?:[\\s;]|$)`, hasSqlLanguage ? 'i' : '').test(statements);
  if (hasSqlPrompt || beginsWithKeyword) return true;
  // A block in an SQL language can also have a client's command such as `\dt`, or any statement that ends with `;`. If
  // it names the client's program, it is a shell command instead.
  const callsClient = listAllSqlClients(context).some(({ program }) => statements.split(/\W/).includes(program));
  return hasSqlLanguage && (statements.startsWith('\\') || (statements.trimEnd().endsWith(';') && !callsClient));
}

/**
 * Converts an SQL block to the passages of a terminal transcript: the shell command that runs the SQL with the recipe's
 * client, and the sample output that the block contains, if any.
 */
export function toSqlPassages(
  text: string,
  isOutputSavedInVariable: boolean,
  context: RecipeContext,
): readonly TranscriptPassage[] {
  // If the recipe has no client, the caller reports that. Any client then serves to parse the block.
  const client = findSqlClient(context) ?? listAllSqlClients(context)[0];
  const { shellCommand, sampleOutput } = client?.buildCommand(text, isOutputSavedInVariable) ?? {
    shellCommand: text,
    sampleOutput: '',
  };
  return [
    { kind: 'command', text: shellCommand, line: 0 },
    ...(sampleOutput === '' ? [] : [{ kind: 'output', text: sampleOutput, line: 0 } as const]),
  ];
}
