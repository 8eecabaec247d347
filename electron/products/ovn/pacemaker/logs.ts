import type { LogFile, LogFormat } from '../../../core/recipes/log-file.ts';
import { ovnLogs } from '../logs.ts';

/**
 * The log format of libqb, which Corosync 3 and Pacemaker 3 use: a time without a year, and the priorities of syslog.
 */
const createLibqbFormat = (levelPattern: RegExp, routinePatterns: readonly string[]): LogFormat => ({
  routinePatterns,
  timestampPattern: /^(\w{3} [ \d]\d [\d:.]+) /,
  levelPattern,
  levelsByName: { trace: 'debug', debug: 'debug', warning: 'warning', error: 'error', crit: 'error', alert: 'error' },
});

/**
 * Pacemaker's log. After its time, a line looks like `node-1 pacemaker-controld [123] (do_state_transition) notice: …`.
 */
export const pacemakerLog: LogFile = {
  name: 'pacemaker',
  path: '/var/log/pacemaker/pacemaker.log',
  format: createLibqbFormat(/\s([a-z]+): /, [
    // Each change of the CIB is logged as a diff, and written to disk.
    '(cib_perform_op)*info: ',
    'info: Forwarding cib_',
    'info: Completed cib_*: OK (rc=0',
    '(cib_file_*info: ',
    'info: Current ping state: ',
    // The controller's measurements of the load.
    '(throttle_*info: ',
  ]),
};

/** Corosync's log. After its time, a line looks like `[123] node-1 corosync notice  [QUORUM] …`. */
export const corosyncLog: LogFile = {
  name: 'corosync',
  path: '/var/log/corosync/corosync.log',
  format: createLibqbFormat(/ corosync (\w+)/, [
    '[KNET  ] pmtud: Global data MTU changed',
    '[KNET  ] pmtud: PMTUD link change',
  ]),
};

/** All logs of a Pacemaker lab: those of the members, and that of the load balancer. */
export const pacemakerLabLogs: readonly LogFile[] = [
  pacemakerLog,
  corosyncLog,
  // A line looks like `Sat Dec 26 03:10:36 2026: stood still for 4.0 s, …: reset`.
  {
    name: 'watchdog',
    path: '/var/log/watchdog.log',
    format: {
      timestampPattern: /^\w{3} (\w{3} [ \d]\d [\d:]+) \d{4}: /,
      levelPattern: /(reset)$/,
      levelsByName: { reset: 'warning' },
    },
  },
  ...ovnLogs,
  // A line looks like `2026-12-26T03:10:36.61400 [WARNING]  (12) : Server nb/node-2 is DOWN, …`.
  {
    name: 'haproxy',
    path: '/var/log/haproxy/current',
    format: {
      timestampPattern: /^([\dT:.-]+) /,
      levelPattern: /^\[(\w+)\]/,
      levelsByName: { warning: 'warning', alert: 'error' },
    },
  },
];
