import type { SqlClient } from '../../core/recipes/sql-client.ts';

/** Matches a psql prompt such as `postgres=# `, or `postgres-# ` on continuation lines, and captures the database. */
const promptPattern = /^\s*(\w+)[=('"$-][*!]?[#>](?: |$)/;

/** The SQL client with which walkthroughs run their SQL code blocks in a PostgreSQL lab. */
export const psql: SqlClient = {
  program: 'psql',
  languages: ['psql', 'pgsql', 'gsql', 'plpgsql', 'postgres', 'postgresql'],
  buildCommand,
};

/**
 * Turns an SQL block into a `psql` command line. If the block is a transcript with prompts, the output between its
 * statements is returned too.
 * @param isOutputSaved whether the output is stored in a variable, so that psql must print only the values
 */
function buildCommand(block: string, isOutputSaved: boolean): ReturnType<SqlClient['buildCommand']> {
  const lines = block.trim().split('\n');
  const database = promptPattern.exec(lines[0] ?? '')?.[1];
  const isTranscript = database !== undefined;
  const inputLines: string[] = [];
  const outputLines: string[] = [];
  let isStatementOpen = false;
  for (const blockLine of lines) {
    const isOutputLine = isTranscript && !promptPattern.test(blockLine) && !isStatementOpen;
    if (isOutputLine) outputLines.push(blockLine);
    else {
      const statement = isTranscript ? blockLine.replace(promptPattern, '') : blockLine;
      inputLines.push(statement);
      // A statement is complete after an empty line, a command such as `\dt`, a final `;`, or a final `\g` or `\gx`.
      isStatementOpen = !/^\s*(?:\\|$)|;\s*(?:--.*)?$|\\g\w*\s*$/.test(statement);
    }
  }
  const sql = inputLines.join('\n').trim();
  const outputOptions = isOutputSaved ? ' -qAt' : '';
  const databaseOption = database === undefined || database === 'postgres' ? '' : ` -d ${database}`;
  const psqlCall = `psql${outputOptions}${databaseOption}`;
  // Use `-c` only for a single statement without shell metacharacters. With `-c`, several statements would form one
  // transaction.
  const canUseCommandOption = !/["$`\\!\n]|;./.test(sql);
  const commandLine = canUseCommandOption
    ? `${psqlCall} -c "${sql}"`
    : `${psqlCall} -v ON_ERROR_STOP=1 <<'SQL'\n${sql}\nSQL`;
  return { shellCommand: commandLine, sampleOutput: outputLines.join('\n').trimEnd() };
}
