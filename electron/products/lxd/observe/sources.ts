import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LogFile } from '../../../core/recipes/log-file.ts';
import { logOf } from '../logs.ts';

/**
 * Paths and names in a node. They are everything in which LXD and Incus differ here, and are the same on all nodes of a
 * lab.
 */
export interface LxdSources {
  readonly database: Pick<DatabaseView, 'id' | 'title' | 'short'>;
  /** Name of the product, e.g. `LXD`. */
  readonly product: string;
  /** Name of the daemon's service, e.g. `lxd`. It is shown on a node whose daemon responds. */
  readonly service: string;
  /** The administrator's command, e.g. `lxd` or `incus admin`. */
  readonly admin: string;
  /** The users' command, e.g. `lxc`. */
  readonly client: string;
  /** Path of the daemon's unix socket. */
  readonly socket: string;
  /** Path of the node's own SQLite database. */
  readonly localDatabase: string;
  /** Folder of dqlite's files. */
  readonly globalDatabase: string;
  /** Paths of the certificate and the key that this server uses for connections to other members. */
  readonly certificate: string;
  readonly key: string;
  /** Path of the certificate that all members show to their clients and to each other. */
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
  log: logOf('lxd'),
  ...pathsIn('/var/lib/lxd'),
};

/** Incus 6 of Debian 13. */
export const incusSources: LxdSources = {
  database: { id: 'dqlite', title: 'Incus database', short: 'dqlite' },
  product: 'Incus',
  service: 'incus',
  admin: 'incus admin',
  client: 'incus',
  log: logOf('incus'),
  ...pathsIn('/var/lib/incus'),
};

function pathsIn(folder: string) {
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
