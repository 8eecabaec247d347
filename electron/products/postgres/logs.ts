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
    routinePatterns: [
      'LOG:  checkpoint starting',
      'LOG:  checkpoint complete',
      'LOG:  restartpoint starting',
      'LOG:  restartpoint complete',
      'LOG:  recovery restart point at',
      'LOG:  automatic vacuum of',
      'LOG:  automatic analyze of',
      // The observer connects as postgres to the database postgres, and retries several times a second.
      'postgres@postgres FATAL:  the database system is',
      'postgres@postgres FATAL:  terminating connection due to administrator command',
      // The test client tries each server, and its table only exists while it runs.
      'ERROR:  cannot execute * in a read-only transaction',
      'ERROR:  relation "quorate_canary" does not exist',
      // A probe that times out or is cancelled hangs up.
      'LOG:  could not receive data from client: Connection reset by peer',
      'LOG:  could not send data to client: Broken pipe',
      'FATAL:  connection to client lost',
    ],
  },
};
