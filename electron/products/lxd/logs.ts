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
    // What a daemon misses in a container without access to the internet, and logs at each start.
    routinePatterns: [
      "Error reading host's cpuset.cpus",
      'Failed*updat*instance types',
      'balance: Unable to set cpuset',
      "Couldn't find the CGroup",
      'AppArmor support has been disabled',
      'Instance type not operational',
      'Failed to initialize fanotify',
      'Failed enabling VLAN filtering*read-only file system',
      // During a bootstrap, the first member has no address yet.
      'Failed adding member event listener client*remote=0.0.0.0',
    ],
  },
});
