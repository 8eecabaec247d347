import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LogFile } from '../../../core/recipes/log-file.ts';
import { getLxdLogFile } from '../logs.ts';

/**
 * The paths and names that the observer needs inside an LXD or Incus node. The observer treats both products alike
 * apart from these.
 */
export interface LxdSources {
  readonly database: Pick<DatabaseView, 'id' | 'title' | 'short'>;
  /** E.g. `LXD`. */
  readonly product: string;
  /** Name of the daemon's service, e.g. `lxd`. It is shown on a node whose daemon responds. */
  readonly service: string;
  /** E.g. `lxd` or `incus admin`. */
  readonly admin: string;
  /** E.g. `lxc`. */
  readonly client: string;
  /** The daemon's Unix socket. */
  readonly socket: string;
  /** The node's local SQLite database. */
  readonly localDatabase: string;
  /** dqlite's data directory, which holds the global database. */
  readonly globalDatabase: string;
  /** The certificate with which the member authenticates to other members. */
  readonly certificate: string;
  readonly key: string;
  /** The certificate that all members present to their clients and to each other. */
  readonly clusterCertificate: string;
  readonly clusterKey: string;
  readonly log: LogFile;
}

/** LXD 5.0 of Debian 12. */
export const lxdSources: LxdSources = {
  database: { id: 'dqlite', title: 'LXD database', short: 'dqlite' },
  product: 'LXD',
  service: 'lxd',
  admin: 'lxd',
  client: 'lxc',
  log: getLxdLogFile('lxd'),
  ...getDataPaths('/var/lib/lxd'),
};

/** Incus 6 of Debian 13. */
export const incusSources: LxdSources = {
  database: { id: 'dqlite', title: 'Incus database', short: 'dqlite' },
  product: 'Incus',
  service: 'incus',
  admin: 'incus admin',
  client: 'incus',
  log: getLxdLogFile('incus'),
  ...getDataPaths('/var/lib/incus'),
};

function getDataPaths(folder: string) {
  return {
    socket: `${folder}/unix.socket`,
    localDatabase: `${folder}/database/local.db`,
    globalDatabase: `${folder}/database/global`,
    certificate: `${folder}/server.crt`,
    key: `${folder}/server.key`,
    clusterCertificate: `${folder}/cluster.crt`,
    clusterKey: `${folder}/cluster.key`,
  };
}
