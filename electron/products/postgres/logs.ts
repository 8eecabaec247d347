import type { LogFile } from '../../core/recipes/log-file.ts';

/**
 * The server's log file and its format, e.g. `2026-12-26 03:11:00.890 UTC [120] postgres@app ERROR:  …`: PostgreSQL 17
 * with Debian's `log_line_prefix`.
 */
export const postgresServerLog: LogFile = {
  name: 'postgresql',
  path: '/var/log/postgresql/postgresql-17-main.log',
  owner: 'postgres',
  format: {
    timestampPattern: /^([\d-]+ [\d:.]+) UTC /,
    levelPattern: /\b([A-Z]+): {2}/,
    levelsByName: {
      debug: 'debug',
      warning: 'warning',
      error: 'error',
      fatal: 'error',
      panic: 'error',
      // These lines continue the previous message, and have the same level.
      detail: 'same',
      hint: 'same',
      context: 'same',
      statement: 'same',
      query: 'same',
    },
  },
};
