import { dirname, join } from 'node:path';
import { CONTROL_SOCKET } from '../api.ts';

/** All paths of a node. They match those of MicroOVN's snap. */
export type MicroOvnPaths = ReturnType<typeof buildMicroOvnPaths>;

/**
 * Builds the paths that the MicroOVN daemon uses.
 * @param stateDir the state directory, whose parent is the common directory
 */
export function buildMicroOvnPaths(stateDir: string) {
  const commonDir = dirname(stateDir);
  const dataDir = join(commonDir, 'data');
  const runDir = join(commonDir, 'run');
  const centralDatabaseDir = join(dataDir, 'central', 'db');
  return {
    common: commonDir,
    state: stateDir,
    data: dataDir,
    logs: join(commonDir, 'logs'),
    control: join(stateDir, CONTROL_SOCKET),
    daemon: join(stateDir, 'daemon.yaml'),
    /** Exists while a bootstrap or join is running. If it exists when the daemon starts, the node is reset. */
    unfinished: join(stateDir, 'unfinished.yaml'),
    serverCertificate: join(stateDir, 'server.crt'),
    serverKey: join(stateDir, 'server.key'),
    clusterCertificate: join(stateDir, 'cluster.crt'),
    clusterKey: join(stateDir, 'cluster.key'),
    truststore: join(stateDir, 'truststore'),
    database: join(stateDir, 'database'),
    databaseFile: join(stateDir, 'database', 'microovn.db'),
    /**
     * Holds the options of the runit service `cluster`, which serves MicroOVN's own database, as a shell assignment.
     */
    databaseMode: join(stateDir, 'database', 'server.env'),
    databaseRun: join(runDir, 'cluster'),
    databaseSocket: join(runDir, 'cluster', 'db.sock'),
    databaseControl: join(runDir, 'cluster', 'db.ctl'),
    environment: join(dataDir, 'env', 'ovn.env'),
    pki: join(dataDir, 'pki'),
    central: centralDatabaseDir,
    ovnRun: join(runDir, 'ovn'),
    switchRun: join(runDir, 'switch'),
    switchSocket: join(runDir, 'switch', 'db.sock'),
    switchData: join(dataDir, 'switch', 'db'),
  } as const;
}
