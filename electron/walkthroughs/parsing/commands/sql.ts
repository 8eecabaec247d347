import type { Passage } from './prompts.ts';

const keywords =
  'SELECT|INSERT|UPDATE|DELETE|CREATE|ALTER|DROP|GRANT|REVOKE|SHOW|SET|RESET|BEGIN|WITH|TABLE|TRUNCATE|COPY|EXPLAIN|VACUUM|ANALYZE|CHECKPOINT|CALL|DO';
/** `postgres=# `, and `postgres-# ` in further lines. */
const prompt = /^\s*(\w+)[=('"$-][*!]?[#>](?: |$)/;

/**
 * Whether a block is meant for `psql` and not for a shell. Some keywords are also commands, e.g. `set` and `truncate`, so in a fence of another
 * language they must be in capitals.
 */
export function isSql(text: string, language: string): boolean {
  const start = text.replace(/^(?:\s*--.*\n)*\s*/, '');
  const isNamed = isSqlLanguage(language);
  if (/^\w+=[#>] /.test(start) || new RegExp(`^(?:${keywords})(?:[\\s;]|$)`, isNamed ? 'i' : '').test(start))
    return true;
  return isNamed && (start.startsWith('\\') || (start.trimEnd().endsWith(';') && !/\bpsql\b/.test(start)));
}

/** Whether the language of a fence is SQL. */
export const isSqlLanguage = (language: string): boolean => /^(?:p?g?sql|plpgsql|postgres(?:ql)?)$/.test(language);

/**
 * The command that passes SQL to PostgreSQL, and fails if a statement does. What `psql` printed between its prompts follows it.
 * @param isSaved its output becomes a variable, so it prints only the values
 */
export function sqlPassages(text: string, isSaved: boolean): readonly Passage[] {
  const lines = text.trim().split('\n');
  const database = prompt.exec(lines[0] ?? '')?.[1];
  const typed: string[] = [];
  const printed: string[] = [];
  let isOpen = false;
  for (const line of lines) {
    if (database !== undefined && !prompt.test(line) && !isOpen) printed.push(line);
    else {
      const statement = database === undefined ? line : line.replace(prompt, '');
      typed.push(statement);
      isOpen = !/^\s*(?:\\|$)|;\s*(?:--.*)?$|\\g\w*\s*$/.test(statement);
    }
  }
  const sql = typed.join('\n').trim();
  const psql = `psql${isSaved ? ' -qAt' : ''}${database === undefined || database === 'postgres' ? '' : ` -d ${database}`}`;
  // With `-c`, several statements would be one transaction.
  const isSimple = !/["$`\\!\n]|;./.test(sql);
  const command = isSimple ? `${psql} -c "${sql}"` : `${psql} -v ON_ERROR_STOP=1 <<'SQL'\n${sql}\nSQL`;
  const output = printed.join('\n').trimEnd();
  return [
    { is: 'command', text: command, line: 0 },
    ...(output === '' ? [] : [{ is: 'output', text: output, line: 0 } as const]),
  ];
}
