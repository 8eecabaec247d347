import { dirname, join } from 'node:path';
import { CONTROL_SOCKET } from '../api.ts';

/** All paths of a node. The names are those of MicroOVN's snap. */
export type MicroOvnPaths = ReturnType<typeof buildMicroOvnPaths>;

/**
 * Builds the paths that the MicroOVN daemon uses.
 * @param state the state directory, whose parent is the common directory
 */
export function buildMicroOvnPaths(state: string) {
  const common = dirname(state);
  const data = join(common, 'data');
  const runDir = join(common, 'run');
  const central = join(data, 'central', 'db');
  return {
    common,
    state,
    data,
    logs: join(common, 'logs'),
    control: join(state, CONTROL_SOCKET),
    daemon: join(state, 'daemon.yaml'),
    /** Exists while a bootstrap or join is running. If it exists when the daemon starts, the node is reset. */
    unfinished: join(state, 'unfinished.yaml'),
    serverCertificate: join(state, 'server.crt'),
    serverKey: join(state, 'server.key'),
    clusterCertificate: join(state, 'cluster.crt'),
    clusterKey: join(state, 'cluster.key'),
    truststore: join(state, 'truststore'),
    database: join(state, 'database'),
    databaseFile: join(state, 'database', 'microovn.db'),
    /** The options of the runit service `cluster`, which serves MicroOVN's own database, as a shell assignment. */
    databaseMode: join(state, 'database', 'server.env'),
    databaseRun: join(runDir, 'cluster'),
    databaseSocket: join(runDir, 'cluster', 'db.sock'),
    databaseControl: join(runDir, 'cluster', 'db.ctl'),
    environment: join(data, 'env', 'ovn.env'),
    pki: join(data, 'pki'),
    central,
    ovnRun: join(runDir, 'ovn'),
    switchRun: join(runDir, 'switch'),
    switchSocket: join(runDir, 'switch', 'db.sock'),
    switchData: join(data, 'switch', 'db'),
  } as const;
}
