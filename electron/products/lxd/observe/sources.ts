import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LogFile } from '../../../core/recipes/log-file.ts';
import { getLxdLogFile } from '../logs.ts';

/**
 * The paths and names that the observer needs inside an LXD or Incus node. They are all that differs between the two
 * products for observation, and are the same on all nodes of a lab.
 */
export interface LxdSources {
  readonly database: Pick<DatabaseView, 'id' | 'title' | 'short'>;
  /** Name of the product, e.g. `LXD`. */
  readonly product: string;
  /** Name of the daemon's service, e.g. `lxd`. It is shown on a node whose daemon responds. */
  readonly service: string;
  /** The administrator's command, e.g. `lxd` or `incus admin`. */
  readonly admin: string;
  /** The client command, e.g. `lxc`. */
  readonly client: string;
  /** Path of the daemon's unix socket. */
  readonly socket: string;
  /** The path of the node's local SQLite database. */
  readonly localDatabase: string;
  /** dqlite's data directory, which holds the global database. */
  readonly globalDatabase: string;
  /** The paths of the server certificate and its key, with which the member authenticates to other members. */
  readonly certificate: string;
  readonly key: string;
  /** The path of the cluster certificate, which all members present to their clients and to each other. */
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
