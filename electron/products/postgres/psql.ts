import type { SqlClient } from '../../core/recipes/sql-client.ts';

/** `postgres=# `, and `postgres-# ` in further lines. */
const prompt = /^\s*(\w+)[=('"$-][*!]?[#>](?: |$)/;

/** Runs the SQL of walkthroughs. */
export const psql: SqlClient = {
  program: 'psql',
  languages: ['psql', 'pgsql', 'gsql', 'plpgsql', 'postgres', 'postgresql'],
  command,
};

function command(block: string, isSaved: boolean): ReturnType<SqlClient['command']> {
  const lines = block.trim().split('\n');
  const database = prompt.exec(lines[0] ?? '')?.[1];
  const typed: string[] = [];
  const printed: string[] = [];
  let isOpen = false;
  for (const text of lines) {
    if (database !== undefined && !prompt.test(text) && !isOpen) printed.push(text);
    else {
      const statement = database === undefined ? text : text.replace(prompt, '');
      typed.push(statement);
      isOpen = !/^\s*(?:\\|$)|;\s*(?:--.*)?$|\\g\w*\s*$/.test(statement);
    }
  }
  const sql = typed.join('\n').trim();
  const call = `psql${isSaved ? ' -qAt' : ''}${database === undefined || database === 'postgres' ? '' : ` -d ${database}`}`;
  // With `-c`, several statements would be one transaction.
  const isSimple = !/["$`\\!\n]|;./.test(sql);
  const line = isSimple ? `${call} -c "${sql}"` : `${call} -v ON_ERROR_STOP=1 <<'SQL'\n${sql}\nSQL`;
  return { line, printed: printed.join('\n').trimEnd() };
}
