import { basename } from 'node:path/posix';
import type { LogFile, LogFormat } from '../../core/recipes/log-file.ts';

/**
 * `2026-12-26T03:10:36.614Z|00012|raft|INFO|term 2: elected leader`: the default pattern of Open vSwitch 3
 * (lib/vlog.h).
 */
export const ovsFormat: LogFormat = {
  time: /^([\dT:.-]+Z)\|/,
  level: /^\d+\|[^|]*\|(\w+)\|/,
  levels: { dbg: 'debug', warn: 'warning', err: 'error', emer: 'error' },
};

/** Logs of Open vSwitch's programs in one folder, by the names of their files. */
export const ovsLogs = (folder: string, names: readonly string[]): readonly LogFile[] =>
  names.map((name) => ovsLogAt(`${folder}/${name}.log`));

/** The same for one file. */
export const ovsLogAt = (path: string): LogFile => ({ name: basename(path, '.log'), path, format: ovsFormat });

/** The logs of OVN's databases and of northd, where Debian has them. */
export const centralLogs = ovsLogs('/var/log/ovn', ['ovsdb-server-nb', 'ovsdb-server-sb', 'ovn-northd']);

/** The same for nodes that are a chassis, too. */
export const ovnLogs: readonly LogFile[] = [
  ...centralLogs,
  ...ovsLogs('/var/log/ovn', ['ovn-controller']),
  ...ovsLogs('/var/log/openvswitch', ['ovs-vswitchd', 'ovsdb-server']),
];
