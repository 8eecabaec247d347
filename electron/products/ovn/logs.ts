import { basename } from 'node:path/posix';
import type { LogFile, LogFormat } from '../../core/recipes/log-file.ts';

/**
 * The default log format of Open vSwitch 3 (lib/vlog.h), e.g. `2026-12-26T03:10:36.614Z|00012|raft|INFO|term 2: elected
 * leader`.
 */
export const ovsFormat: LogFormat = {
  timestampPattern: /^([\dT:.-]+Z)\|/,
  levelPattern: /^\d+\|[^|]*\|(\w+)\|/,
  levelsByName: { dbg: 'debug', warn: 'warning', err: 'error', emer: 'error' },
  routinePatterns: [
    // Statistics, and the details that follow a slow iteration of the main loop.
    ...['memory', 'memory_trim', 'coverage', 'poll_loop', 'pmd_perf'].map((module) => `|${module}*|INFO|`),
    '|connmgr|INFO|* flow_mods ',
    '|timeval*|WARN|faults: ',
    '|timeval*|WARN|disk: ',
    '|timeval*|WARN|context switches: ',
    '|Dropped * log messages in last ',
    // Harmless complaints at each start and each join.
    'failed to initialize representor VIF plug provider',
    "add_server_reply even though we're already part",
    // The tunnel probe causes this every second while an MTU is wrong, which has a warning of its own.
    'error sending Ethernet packet on *: Message too long',
    // A local client, such as the observer, has hung up.
    '|WARN|unix#*: * error: Broken pipe',
    '|WARN|unix#*: * error: Connection reset by peer',
    '|WARN|unix#*: connection dropped (',
  ],
};

/** Declares log files in Open vSwitch's format that are in one folder. @param names the file names without `.log` */
export const ovsLogs = (folder: string, names: readonly string[]): readonly LogFile[] =>
  names.map((name) => ovsLogFile(`${folder}/${name}.log`));

/** Declares one log file in Open vSwitch's format. */
export const ovsLogFile = (path: string): LogFile => ({ name: basename(path, '.log'), path, format: ovsFormat });

/** The logs of OVN's database servers and of northd, at Debian's paths. */
export const centralLogs = ovsLogs('/var/log/ovn', ['ovsdb-server-nb', 'ovsdb-server-sb', 'ovn-northd']);

/** The logs of a node that runs the databases and northd and is also a chassis. */
export const ovnLogs: readonly LogFile[] = [
  ...centralLogs,
  ...ovsLogs('/var/log/ovn', ['ovn-controller']),
  ...ovsLogs('/var/log/openvswitch', ['ovs-vswitchd', 'ovsdb-server']),
];
