import type { LogFile } from '../../../recipes/log-file.ts';
import { ovsLogs } from '../logs.ts';

const folder = '/var/snap/microovn/common/logs';

/** A log for each service. That of the daemon has no levels (`resources/images/microovn/src/daemon/log.ts`). */
export const logs: readonly LogFile[] = [
  { name: 'daemon', path: `${folder}/daemon.log`, format: { time: /^([\dT:.-]+Z) / } },
  ...ovsLogs(folder, ['ovn-ovsdb-server-nb', 'ovn-ovsdb-server-sb', 'ovn-northd', 'chassis']),
  ...ovsLogs(folder, ['switch', 'switch-database', 'cluster']),
];
