import type { SqlClient } from '../../core/recipes/sql-client.ts';

/** Matches a psql prompt such as `postgres=# `, or `postgres-# ` on continuation lines, and captures the database. */
const prompt = /^\s*(\w+)[=('"$-][*!]?[#>](?: |$)/;

/** The SQL client with which walkthroughs run their SQL code blocks in a PostgreSQL lab. */
export const psql: SqlClient = {
  program: 'psql',
  languages: ['psql', 'pgsql', 'gsql', 'plpgsql', 'postgres', 'postgresql'],
  command: buildCommand,
};

/**
 * Turns an SQL block into a `psql` command line. If the block is a transcript with prompts, the lines between the
 * statements are returned as `printed`.
 * @param isSaved whether the output is stored in a variable, so that psql must print only the values
 */
function buildCommand(block: string, isSaved: boolean): ReturnType<SqlClient['command']> {
  const lines = block.trim().split('\n');
  const database = prompt.exec(lines[0] ?? '')?.[1];
  const isTranscript = database !== undefined;
  const inputLines: string[] = [];
  const printed: string[] = [];
  let isStatementOpen = false;
  for (const text of lines) {
    const isOutputLine = isTranscript && !prompt.test(text) && !isStatementOpen;
    if (isOutputLine) printed.push(text);
    else {
      const statement = isTranscript ? text.replace(prompt, '') : text;
      inputLines.push(statement);
      // A statement is complete after an empty line, a command such as `\dt`, a final `;`, or a final `\g` or `\gx`.
      isStatementOpen = !/^\s*(?:\\|$)|;\s*(?:--.*)?$|\\g\w*\s*$/.test(statement);
    }
  }
  const sql = inputLines.join('\n').trim();
  const outputOptions = isSaved ? ' -qAt' : '';
  const databaseOption = database === undefined || database === 'postgres' ? '' : ` -d ${database}`;
  const psqlCall = `psql${outputOptions}${databaseOption}`;
  // Use `-c` only for a single statement without shell metacharacters. With `-c`, several statements would form one
  // transaction.
  const isSimple = !/["$`\\!\n]|;./.test(sql);
  const line = isSimple ? `${psqlCall} -c "${sql}"` : `${psqlCall} -v ON_ERROR_STOP=1 <<'SQL'\n${sql}\nSQL`;
  return { line, printed: printed.join('\n').trimEnd() };
}
