import type { NodeCommand } from '../../../core/steps/step.ts';
import type { NodeAddresses } from '../../../core/recipes/lab-objects.ts';
import { on } from '../../../core/recipes/commands.ts';
import { buildDemoSwitchArgs } from '../workloads/demo-ports.ts';

/** The only network of an active-backup lab, which clients, servers and replication share. */
export const activeBackupNetworks = [{ role: 'mgmt', title: 'Management', internal: false }] as const;
/** A node of an active-backup lab, with its address. */
export type ActiveBackupNode = NodeAddresses<'mgmt'>;

/** One of OVN's two databases, with the names and ports of ovn-ctl(8). */
export interface OvnDatabase {
  readonly id: 'nb' | 'sb';
  readonly short: 'OVN NB' | 'OVN SB';
  /** The database's name in its OVSDB schema. */
  readonly name: 'OVN_Northbound' | 'OVN_Southbound';
  readonly port: number;
}

/** The Northbound and the Southbound, in this order. */
export const activeBackupDatabases: readonly [OvnDatabase, OvnDatabase] = [
  { id: 'nb', short: 'OVN NB', name: 'OVN_Northbound', port: 6641 },
  { id: 'sb', short: 'OVN SB', name: 'OVN_Southbound', port: 6642 },
];

/** The path of OVN's start script `ovn-ctl` in Debian. */
export const ovnCtl = '/usr/share/ovn/scripts/ovn-ctl';

export const northdPid = '/var/run/ovn/ovn-northd.pid';

/** Returns the path of the control socket of a database's server, for `ovn-appctl -t`. */
export const getControlSocket = ({ id }: OvnDatabase) => `/var/run/ovn/ovn${id}_db.ctl`;

/** Formats the OVSDB remote of a database on a server, e.g. `tcp:172.28.31.12:6641`. */
export const formatOvsdbRemote = ({ port }: OvnDatabase, { address }: ActiveBackupNode) =>
  `tcp:${address.mgmt}:${port}`;

/** Builds an `ovn-appctl` command for one database server, e.g. `ovsdb-server/sync-status`. */
export const ovsdbServerCommand = (node: string, database: OvnDatabase, verb: string, ...args: string[]) =>
  on(node, 'ovn-appctl', '-t', getControlSocket(database), `ovsdb-server/${verb}`, ...args);

/** The options of `ovn-ctl` that make the servers listen on every address with plain TCP, as in OVN's documentation. */
export const insecureRemoteOptions = activeBackupDatabases.map(({ id }) => `--db-${id}-create-insecure-remote=yes`);

/**
 * The source from which each of a node's two servers replicates, or null for a server that is active. An active server
 * accepts writes, and a backup copies the rows of its source.
 */
export type ReplicationSources = Readonly<Record<'nb' | 'sb', ActiveBackupNode | null>>;

/** Options of `ovn-ctl` that start a node's servers in these roles. */
export function serverOptions(sources: ReplicationSources): readonly string[] {
  const sync = activeBackupDatabases.flatMap(({ id }) => {
    const source = sources[id];
    return source === null ? [] : [`--db-${id}-sync-from-addr=${source.address.mgmt}`];
  });
  return [...sync, ...insecureRemoteOptions];
}

/**
 * Returns the options of `ovn-ctl` with which northd connects to the active servers. The priority is set to 0, because
 * the default of -10 needs a privilege that the nodes do not have.
 */
export function northdOptions(nb: ActiveBackupNode, sb: ActiveBackupNode): readonly string[] {
  const [north, south] = activeBackupDatabases;
  if (north === undefined || south === undefined) return [];
  return [
    `--ovn-northd-nb-db=${formatOvsdbRemote(north, nb)}`,
    `--ovn-northd-sb-db=${formatOvsdbRemote(south, sb)}`,
    '--ovn-northd-priority=0',
  ];
}

/** The file from which Debian's units read the options of `ovn-ctl`. */
export const ovnCentralOptionsFile = '/etc/default/ovn-central';

export const databaseFile = ({ id }: { readonly id: string }) => `/var/lib/ovn/ovn${id}_db.db`;

/**
 * Builds a command that backs up the file of a stopped server. The server discards its rows if it starts as a backup.
 */
export const backUpDatabaseFile = (node: string, database: OvnDatabase) =>
  on(node, 'cp', '--backup=numbered', databaseFile(database), `/var/lib/ovn/ovn${database.id}_db.backup`);

/** Saves options for the next start of the node in the file that Debian's units read. */
export function saveOptions(node: string, options: readonly string[]): NodeCommand {
  return { ...on(node, 'tee', ovnCentralOptionsFile), stdin: [`OVN_CTL_OPTS="${options.join(' ')}"`] };
}

/** Builds a command that starts both database servers of a node in the roles that `sources` gives them. */
export const startServers = (node: string, sources: ReplicationSources) =>
  on(node, ovnCtl, ...serverOptions(sources), 'start_ovsdb');

/**
 * Builds a command that starts a node's stopped servers with the options saved in its options file. As in Debian's
 * units, the shell splits the options.
 */
export const startWithSavedOptions = (node: string) =>
  on(node, 'sh', '-c', `. /etc/default/ovn-central && ${ovnCtl} $OVN_CTL_OPTS start_ovsdb`);

export const startNorthd = (node: string, nb: ActiveBackupNode, sb: ActiveBackupNode) =>
  on(node, ovnCtl, '--ovn-manage-ovsdb=no', ...northdOptions(nb, sb), 'start_northd');

export const stopNorthd = (node: string) => on(node, ovnCtl, '--ovn-manage-ovsdb=no', 'stop_northd');

/**
 * Builds a command that waits until a node's entry point (`central` in its image) has started all its services and only
 * sleeps.
 */
export const awaitStart = (node: string) =>
  on(node, 'sh', '-c', 'until pgrep -fx "sleep infinity" >/dev/null; do sleep 0.1; done');

/**
 * Builds a command that creates the logical switch ls0 with a port for each node, unless they exist, and waits until
 * northd has processed them.
 */
export const createDemoSwitch = (node: string, labNodes: readonly ActiveBackupNode[]): NodeCommand =>
  on(node, 'ovn-nbctl', '--timeout=20', '--wait=sb', ...buildDemoSwitchArgs(labNodes));
