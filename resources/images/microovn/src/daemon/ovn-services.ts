import { existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import type { OvnDatabase, MicroOvnService } from '../api.ts';
import { runSystemProgram } from './command.ts';
import { writeFileIfChanged } from './flat-yaml.ts';
import {
  extractIpAddress,
  bracketIpv6,
  buildOvsdbRemotes,
  NB_PORT,
  formatOvnEnvironmentFile,
  SB_PORT,
} from './ovn-env.ts';
import type { MicroOvnPaths } from './paths.ts';
import { listRequiredCertificates, type Pki } from './pki.ts';
import { describeThrownValue } from './refusal.ts';
import { leaveRaft, waitForServerState } from './server-state.ts';
import { callSocket, unixctl } from './streams.ts';
import * as supervisor from './supervisor.ts';
import { checkTransactionResults } from './transaction.ts';
import { pollUntil } from './until.ts';
import type { KeyPair } from './x509.ts';
import { writeDaemonLog } from './log.ts';

const databases = {
  nb: { name: 'OVN_Northbound', unit: 'ovn-ovsdb-server-nb', raftPort: 6643, clientPort: NB_PORT },
  sb: { name: 'OVN_Southbound', unit: 'ovn-ovsdb-server-sb', raftPort: 6644, clientPort: SB_PORT },
} as const;
const bothDatabases: readonly OvnDatabase[] = ['nb', 'sb'];

/** The units of each service. */
const unitsByService: Readonly<Partial<Record<MicroOvnService, readonly supervisor.Unit[]>>> = {
  central: ['ovn-ovsdb-server-nb', 'ovn-ovsdb-server-sb', 'ovn-northd'],
  chassis: ['chassis'],
  switch: ['switch-database', 'switch'],
};

/** Settings of this member for OVN and OVS. */
export interface OvnMemberSettings {
  readonly name: string;
  /** The `ip:port` of this member's MicroOVN daemon. */
  readonly address: string;
  /** The member's IP address for Geneve tunnels. */
  readonly encapIp: string;
  /** Election timer of new NB and SB databases. */
  readonly electionTimerMs: number;
}

/** The timeout for joining a database cluster. Longer than two elections with MicroOVN's election timer of 16 s. */
const CONNECT_TIMEOUT_MS = 60_000;

/**
 * Starts, stops and configures the services of this MicroOVN member: `central` (the OVN databases and northd),
 * `chassis` (ovn-controller) and `switch` (Open vSwitch). Each service consists of one or more *units*, which runit
 * supervises. The methods must not be called concurrently.
 * The *centrals* are the addresses (without port) of the members that run `central`. ovn-controller finds them in Open
 * vSwitch's setting `ovn-remote`, and OVN's other clients in the environment file `ovn.env`.
 */
export class OvnServices {
  readonly #localAddress: string;

  constructor(
    private readonly paths: MicroOvnPaths,
    private readonly member: OvnMemberSettings,
    private readonly pki: Pki,
    /**
     * Returns the addresses of the centrals according to MicroOVN's cluster database, or null until that database has
     * responded.
     */
    private readonly getAnnouncedCentrals: () => readonly string[] | null,
  ) {
    this.#localAddress = extractIpAddress(member.address);
  }

  /**
   * Starts services, and returns when they are ready. It issues their certificates, sets up the OVN databases and Open
   * vSwitch in parallel, and then starts the databases' clients (northd and ovn-controller).
   * @param centrals the centrals that already run
   * @param authority the CA that signs the certificates
   */
  async start(services: readonly MicroOvnService[], centrals: readonly string[], authority: KeyPair): Promise<void> {
    const hasCentral = services.includes('central');
    const [hasSwitch, hasChassis] = [services.includes('switch'), services.includes('chassis')];
    // Open vSwitch needs no certificates, so it starts while they are issued.
    if (hasSwitch) await supervisor.start('switch-database', 'switch');
    this.pki.issue(listRequiredCertificates(services), authority);
    // The current centrals, including this member if it is about to become one.
    const listCurrentCentrals = () => [
      ...new Set([...(this.getAnnouncedCentrals() ?? centrals), ...(hasCentral ? [this.#localAddress] : [])]),
    ];
    this.writeEnvironment(listCurrentCentrals());
    const setUpSwitch = async () => {
      if (!hasSwitch && !hasChassis) return;
      await pollUntil('the database of Open vSwitch', 10_000, async () =>
        existsSync(this.paths.switchSocket) ? true : null,
      );
      await this.#configureSwitch(hasChassis);
    };
    const results = await Promise.allSettled([hasCentral ? this.#startDatabases(centrals) : null, setUpSwitch()]);
    for (const result of results) if (result.status === 'rejected') throw result.reason;
    // The clients start last. A refused connection would cost them a second, and ovn-northd would have to restart if
    // the centrals changed meanwhile.
    const finalCentrals = listCurrentCentrals();
    this.writeEnvironment(finalCentrals);
    if (hasCentral) await supervisor.start('ovn-northd');
    await this.setOvnRemote(finalCentrals);
    if (hasChassis) await supervisor.start('chassis');
    writeDaemonLog('services: all are started');
  }

  /** Starts the units of services that were set up earlier, unless they run. */
  resume(services: readonly MicroOvnService[]): Promise<void> {
    return supervisor.start(...services.flatMap((service) => unitsByService[service] ?? []));
  }

  /**
   * Stops a service and deletes its certificates.
   * @param hasOtherCentrals whether other members still run `central`, so that this one can leave their Raft clusters
   */
  async stop(service: MicroOvnService, hasOtherCentrals: boolean): Promise<void> {
    switch (service) {
      case 'central':
        await this.#stopCentral(hasOtherCentrals);
        this.pki.remove(['ovnnb', 'ovnsb', 'ovn-northd']);
        return;
      case 'chassis':
        // The unit's stop removes the chassis from the Southbound (root/etc/service/chassis/control/t).
        await supervisor.stop('chassis');
        this.pki.remove(['ovn-controller']);
        return;
      case 'switch':
        await this.#stopSwitch();
    }
  }

  /** Writes `ovn.env`. Returns whether it has changed. */
  writeEnvironment(centrals: readonly string[]): boolean {
    return writeFileIfChanged(
      this.paths.ovnEnvironmentFile,
      formatOvnEnvironmentFile({ centrals, localAddress: this.#localAddress }),
      0o644,
    );
  }

  /**
   * Reconfigures the running services after the centrals have changed. Failures are only logged, and the next change
   * tries again.
   */
  async reconfigure(services: readonly MicroOvnService[], centrals: readonly string[]): Promise<void> {
    const runLoggingFailure = async (what: string, work: () => Promise<unknown>) => {
      try {
        await work();
      } catch (error) {
        writeDaemonLog(`environment: ${what}: ${describeThrownValue(error)}`);
      }
    };
    if (services.includes('switch')) await runLoggingFailure('ovn-remote', () => this.setOvnRemote(centrals));
    if (services.includes('central')) await runLoggingFailure('northd', () => supervisor.restart('ovn-northd'));
    if (services.includes('chassis')) {
      // Make ovn-controller forget what it knows of the old Southbound cluster, so that it accepts a new one.
      await runLoggingFailure('controller', () =>
        this.#sendControlCommand(
          'ovn-controller',
          join(this.paths.ovnRunDir, 'ovn-controller.pid'),
          this.paths.ovnRunDir,
          ['sb-cluster-state-reset'],
        ),
      );
    }
  }

  /**
   * Sets `ovn-remote` in Open vSwitch to the Southbound addresses of the centrals, or removes it if there are none.
   * Does nothing unless the database of Open vSwitch is enabled.
   */
  async setOvnRemote(centrals: readonly string[]): Promise<void> {
    if (!supervisor.isEnabled('switch-database')) return;
    const remote = buildOvsdbRemotes(centrals, SB_PORT);
    // An insert does not overwrite an existing key, so delete the old value first.
    const mutations = [
      ['external_ids', 'delete', 'ovn-remote'],
      ['external_ids', 'insert', ['map', remote === '' ? [] : [['ovn-remote', remote]]]],
    ];
    const change = { op: 'mutate', table: 'Open_vSwitch', where: [], mutations };
    const send = () => callSocket(this.paths.switchSocket, 'transact', ['Open_vSwitch', change]);
    checkTransactionResults(await pollUntil('the database of Open vSwitch', 10_000, send));
  }

  /** Queries the schema version of the running database, trying the centrals in turn. */
  async readActiveSchemaVersion(database: OvnDatabase, centrals: readonly string[]): Promise<string> {
    const { name, clientPort } = databases[database];
    for (const central of centrals) {
      const server = `ssl:${bracketIpv6(central)}:${clientPort}`;
      try {
        const args = ['--timeout=5', ...this.pki.getTlsOptions('client'), 'get-schema-version', server, name];
        return (await runSystemProgram('ovsdb-client', args)).trim();
      } catch (error) {
        writeDaemonLog(`schema of ${name}: ${describeThrownValue(error)}`);
      }
    }
    const title = database === 'nb' ? 'Northbound' : 'Southbound';
    throw new Error(`failed to get OVN ${title} active schema version`);
  }

  /**
   * Configures Open vSwitch for OVN.
   * @param createsBridge whether to create the bridge br-int too. If ovn-controller has to create the bridge itself,
   *   its first connection to the bridge fails, which costs a second.
   */
  async #configureSwitch(createsBridge: boolean): Promise<void> {
    const datapath = process.env['QUORATE_DATAPATH'] ?? 'netdev';
    const externalIds = {
      'system-id': this.member.name,
      hostname: this.member.name,
      'ovn-encap-type': 'geneve',
      'ovn-encap-ip': this.member.encapIp,
      'ovn-bridge-datapath-type': datapath,
    };
    const settings = Object.entries(externalIds).map(([key, value]) => `external_ids:${key}="${value}"`);
    const addBridgeCommand = `-- --may-exist add-br br-int -- set bridge br-int datapath_type=${datapath} fail_mode=secure other_config:disable-in-band=true`;
    const args = ['set', 'Open_vSwitch', '.', ...settings, ...(createsBridge ? addBridgeCommand.split(' ') : [])];
    // `--retry` is needed because the server may have created the socket without listening on it yet.
    const options = ['--retry', '--no-wait', `--db=unix:${this.paths.switchSocket}`];
    await runSystemProgram('ovs-vsctl', [...options, '--', ...args]);
  }

  async #startDatabases(centrals: readonly string[]): Promise<void> {
    const otherCentrals = centrals.filter((address) => address !== this.#localAddress);
    mkdirSync(this.paths.centralDatabaseDir, { recursive: true, mode: 0o700 });
    await Promise.all(bothDatabases.map((database) => this.#createDatabaseFile(database, otherCentrals)));
    await supervisor.start(...bothDatabases.map((database) => databases[database].unit));
    await Promise.all(
      bothDatabases.map(async (database) => {
        const { name } = databases[database];
        await waitForServerState(this.#getDatabaseSocket(database), name, 'connected', CONNECT_TIMEOUT_MS);
        writeDaemonLog(`services: ${name} is connected`);
      }),
    );
  }

  /**
   * Creates the database file unless it exists. The server joins the cluster of `otherCentrals`, or starts a new
   * cluster if there are none.
   */
  async #createDatabaseFile(database: OvnDatabase, otherCentrals: readonly string[]): Promise<void> {
    const file = this.#getDatabaseFile(database);
    if (existsSync(file)) return;
    const { name, raftPort } = databases[database];
    const toRaftAddress = (address: string) => `ssl:${bracketIpv6(address)}:${raftPort}`;
    if (otherCentrals.length > 0) {
      await runSystemProgram('ovsdb-tool', [
        'join-cluster',
        file,
        name,
        toRaftAddress(this.#localAddress),
        ...otherCentrals.map(toRaftAddress),
      ]);
      return;
    }
    // bin/install.sh prepares these initial contents, which say where the servers listen for clients.
    const initialContentsFile = `/usr/local/lib/microovn/ovn-${database}.db`;
    const electionTimerOption = `--election-timer=${this.member.electionTimerMs}`;
    await runSystemProgram('ovsdb-tool', [
      electionTimerOption,
      'create-cluster',
      file,
      initialContentsFile,
      toRaftAddress(this.#localAddress),
    ]);
  }

  /**
   * Stops northd and the databases, which first leave their Raft clusters if other members remain. The database files
   * are renamed to backups.
   */
  async #stopCentral(hasOtherCentrals: boolean): Promise<void> {
    await supervisor.stop('ovn-northd');
    if (hasOtherCentrals) {
      await Promise.all(
        bothDatabases.map(async (database) => {
          const { name } = databases[database];
          try {
            const control = join(this.paths.ovnRunDir, `ovn${database}_db.ctl`);
            await leaveRaft({ controlSocket: control, clientSocket: this.#getDatabaseSocket(database) }, name, 30_000);
          } catch (error) {
            writeDaemonLog(`${name}: left without confirmation from the other servers: ${describeThrownValue(error)}`);
          }
        }),
      );
    }
    await supervisor.stop(...bothDatabases.map((database) => databases[database].unit));
    // E.g. `2026-01-31_14-05-09`.
    const timestamp = new Date().toISOString().replace('T', '_').replace(/\..*/, '').replaceAll(':', '-');
    for (const database of bothDatabases) {
      const file = this.#getDatabaseFile(database);
      if (existsSync(file)) renameSync(file, file.replace(/\.db$/, `_backup_${timestamp}.db`));
    }
  }

  /** Tells ovs-vswitchd to remove its datapath and exit, and then stops the units of Open vSwitch. */
  async #stopSwitch(): Promise<void> {
    const pidFile = join(this.paths.switchRunDir, 'ovs-vswitchd.pid');
    try {
      await supervisor.disableRestart('switch');
      await this.#sendControlCommand('ovs-vswitchd', pidFile, this.paths.switchRunDir, ['exit', '--cleanup']);
      await pollUntil('ovs-vswitchd to end', 5000, async () => (existsSync(pidFile) ? null : true));
    } catch (error) {
      writeDaemonLog(`switch: did not exit cleanly: ${describeThrownValue(error)}`);
    }
    await supervisor.stop('switch');
    await supervisor.stop('switch-database');
  }

  /** Sends a command to a daemon's control socket, `DAEMON.PID.ctl` in `folder`, as `ovs-appctl` would. */
  async #sendControlCommand(
    daemon: string,
    pidFile: string,
    folder: string,
    command: readonly string[],
  ): Promise<void> {
    const pid = readFileSync(pidFile, 'utf8').trim();
    const [method = '', ...args] = command;
    await unixctl(join(folder, `${daemon}.${pid}.ctl`), method, args);
  }

  #getDatabaseFile(database: OvnDatabase): string {
    return join(this.paths.centralDatabaseDir, `ovn${database}_db.db`);
  }

  #getDatabaseSocket(database: OvnDatabase): string {
    return join(this.paths.ovnRunDir, `ovn${database}_db.sock`);
  }
}

/** Schema version in the packages of this member. */
export function readExpectedSchemaVersion(database: OvnDatabase): string {
  const schema = JSON.parse(readFileSync(`/usr/share/ovn/ovn-${database}.ovsschema`, 'utf8')) as { version: string };
  return schema.version;
}
