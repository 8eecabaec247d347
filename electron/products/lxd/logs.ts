import type { LogFile } from '../../core/recipes/log-file.ts';
import type { LxdDialect } from './dialect.ts';

/**
 * Describes the daemon's log file and its format, `time="2026-12-26T03:10:36Z" level=warning msg="…"`, as LXD 5.0 and
 * Incus 6.0 print it. The product's usual log path is a symbolic link to this file.
 */
export const getLxdLogFile = (kind: LxdDialect['kind']): LogFile => ({
  name: kind,
  path: `/var/log/${kind}-daemon/current`,
  format: {
    timestampPattern: /^time="([\dT:.-]+Z)" /,
    levelPattern: /^level=(\w+)/,
    levelsByName: {
      trace: 'debug',
      debug: 'debug',
      warning: 'warning',
      error: 'error',
      fatal: 'error',
      panic: 'error',
    },
  },
});
