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
  readonly productName: string;
  /** Name of the daemon's service, e.g. `lxd`. It is shown on a node whose daemon responds. */
  readonly serviceName: string;
  /** E.g. `lxd` or `incus admin`. */
  readonly adminCommand: string;
  /** E.g. `lxc`. */
  readonly clientCommand: string;
  /** The daemon's Unix socket. */
  readonly socketPath: string;
  /** The node's local SQLite database. */
  readonly localDatabasePath: string;
  /** dqlite's data directory, which holds the global database. */
  readonly globalDatabaseFolder: string;
  /** The certificate with which the member authenticates to other members. */
  readonly serverCertificatePath: string;
  readonly serverKeyPath: string;
  /** The certificate that all members present to their clients and to each other. */
  readonly clusterCertificatePath: string;
  readonly clusterKeyPath: string;
  readonly log: LogFile;
}

/** LXD 5.0 of Debian 12. */
export const lxdSources: LxdSources = {
  database: { id: 'dqlite', title: 'LXD database', short: 'dqlite' },
  productName: 'LXD',
  serviceName: 'lxd',
  adminCommand: 'lxd',
  clientCommand: 'lxc',
  log: getLxdLogFile('lxd'),
  ...getDataPaths('/var/lib/lxd'),
};

/** Incus 6 of Debian 13. */
export const incusSources: LxdSources = {
  database: { id: 'dqlite', title: 'Incus database', short: 'dqlite' },
  productName: 'Incus',
  serviceName: 'incus',
  adminCommand: 'incus admin',
  clientCommand: 'incus',
  log: getLxdLogFile('incus'),
  ...getDataPaths('/var/lib/incus'),
};

function getDataPaths(folder: string) {
  return {
    socketPath: `${folder}/unix.socket`,
    localDatabasePath: `${folder}/database/local.db`,
    globalDatabaseFolder: `${folder}/database/global`,
    serverCertificatePath: `${folder}/server.crt`,
    serverKeyPath: `${folder}/server.key`,
    clusterCertificatePath: `${folder}/cluster.crt`,
    clusterKeyPath: `${folder}/cluster.key`,
  };
}
