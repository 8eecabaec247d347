import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import type { NodeCommand } from '../../../core/steps/step.ts';
import { managementNetwork, type NodeAddresses } from '../../../core/recipes/lab-objects.ts';
import { nodeCommand, withOwnTimeout } from '../../../core/recipes/commands.ts';
import { buildDemoSwitchArgs } from '../workloads/demo-ports.ts';
import { ovnServices } from '../services.ts';
import { hasOlderImage, type KnownNodes } from '../../../core/recipes/service-commands.ts';

/** The only network of an active-backup lab, which clients, servers and replication share. */
export const activeBackupNetworks = [managementNetwork] as const;
/** The ports at which a node's servers were observed. A server without one has OVN's default port. */
export type ServerPorts = Readonly<Record<string, number | undefined>>;

/** How the servers of a node are reached. What is missing is as a deploy sets it up. */
export interface ServerAccess {
  readonly ports?: ServerPorts;
  /** The ids of the databases that use TLS. */
  readonly tlsDatabases?: readonly string[];
  /** Set if the lab's backups know their source by its host name. */
  readonly hostName?: string | undefined;
}

/** A node of an active-backup lab, with its address. */
export type ActiveBackupNode = NodeAddresses<'mgmt'> & ServerAccess;

/** One of OVN's two databases, with the names and ports of ovn-ctl(8). `short` is its name for users. */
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

export const northdPidFile = '/var/run/ovn/ovn-northd.pid';

/** Returns the path of the control socket of a database's server, for `ovn-appctl -t`. */
export const getControlSocket = ({ id }: OvnDatabase) => `/var/run/ovn/ovn${id}_db.ctl`;

/** Formats the OVSDB remote of a database on a server, e.g. `tcp:172.28.31.12:6641`. */
export const formatOvsdbRemote = ({ id, port }: OvnDatabase, server: ActiveBackupNode) =>
  `${usesTls(id, server) ? 'ssl' : 'tcp'}:${getHost(server)}:${server.ports?.[id] ?? port}`;

/** Drops a source's host name, for a server that may have started without a network, and so without a name server. */
export const byAddress = (source: ActiveBackupNode): ActiveBackupNode => ({ ...source, hostName: undefined });

const usesTls = (id: string, { tlsDatabases = [] }: ServerAccess) => tlsDatabases.includes(id);
const getHost = ({ hostName, addressByRole }: ActiveBackupNode) => hostName ?? addressByRole.mgmt;

/** Returns an option of `ovn-ctl` for a port, e.g. `--db-nb-port=9641`, or none for the default port. */
const portOptions = ({ id, port }: OvnDatabase, name: 'port' | 'sync-from-port', ports: ServerPorts = {}) =>
  (ports[id] ?? port) === port ? [] : [`--db-${id}-${name}=${ports[id]}`];

/** Returns the options of `ovn-ctl` that make a server replicate from `source`. */
export const syncFromOptions = (database: OvnDatabase, source: ActiveBackupNode): readonly string[] => [
  `--db-${database.id}-sync-from-addr=${getHost(source)}`,
  ...(usesTls(database.id, source) ? [`--db-${database.id}-sync-from-proto=ssl`] : []),
  ...portOptions(database, 'sync-from-port', source.ports),
];

/** Builds an `ovn-appctl` command for one database server, e.g. `ovsdb-server/sync-status`. */
export const ovsdbServerCommand = (node: string, database: OvnDatabase, subcommand: string, ...args: string[]) =>
  nodeCommand(node, 'ovn-appctl', '-t', getControlSocket(database), `ovsdb-server/${subcommand}`, ...args);

/** The options of `ovn-ctl` that make the servers listen on every address with plain TCP, as in OVN's documentation. */
const insecureRemoteOptions = activeBackupDatabases.map(({ id }) => `--db-${id}-create-insecure-remote=yes`);

/**
 * For each of a node's two servers, the node from which it replicates. It is null for an active server, which accepts
 * writes. A server with a source is a backup.
 */
export type ReplicationSources = Readonly<Record<'nb' | 'sb', ActiveBackupNode | null>>;

/** Returns the options of `ovn-ctl` that start each of a node's servers as active, or as a backup of its source. */
export const sourceOptions = (sources: ReplicationSources): readonly string[] =>
  activeBackupDatabases.flatMap((database) => {
    const source = sources[database.id];
    return source === null ? [] : syncFromOptions(database, source);
  });

/** Returns the options of `ovn-ctl` with which a deploy makes a node's servers listen. */
export const listenerOptions = (ports?: ServerPorts): readonly string[] => [
  ...activeBackupDatabases.flatMap((database) => portOptions(database, 'port', ports)),
  ...insecureRemoteOptions,
];

/**
 * Returns the options of `ovn-ctl` with which northd connects to the active servers. Its scheduling priority is set to
 * 0, because the default of -10 needs a privilege that the nodes do not have.
 */
export function northdOptions(activeNbNode: ActiveBackupNode, activeSbNode: ActiveBackupNode): readonly string[] {
  const [northbound, southbound] = activeBackupDatabases;
  if (northbound === undefined || southbound === undefined) return [];
  return [
    `--ovn-northd-nb-db=${formatOvsdbRemote(northbound, activeNbNode)}`,
    `--ovn-northd-sb-db=${formatOvsdbRemote(southbound, activeSbNode)}`,
    '--ovn-northd-priority=0',
  ];
}

/** The file from which Debian's units read the options of `ovn-ctl`. */
export const ovnCentralOptionsFile = '/etc/default/ovn-central';

export const databaseFile = ({ id }: { readonly id: string }) => `/var/lib/ovn/ovn${id}_db.db`;

/**
 * Builds a command that saves a copy of a stopped server's database file. A server that starts as a backup discards its
 * own rows.
 */
export const backUpDatabaseFileCommand = (node: string, database: OvnDatabase) =>
  nodeCommand(node, 'cp', '--backup=numbered', databaseFile(database), `/var/lib/ovn/ovn${database.id}_db.backup`);

/** The units of a node's two database servers. */
export const serverUnits = activeBackupDatabases.map(({ id }) => ovnServices[id].unit);

/**
 * Builds the commands that decide whether northd starts with a node. A node with an older image needs none, since it
 * starts northd if its saved options name northd's databases.
 */
export const setNorthdAutostartCommands = (nodes: KnownNodes, node: string, isEnabled: boolean) =>
  hasOlderImage(nodes, node)
    ? []
    : [nodeCommand(node, 'systemctl', isEnabled ? 'enable' : 'disable', ovnServices.northd.unit)];

/**
 * Builds an `ovn-ctl` command with the options saved in a node's options file. As in Debian's units, the shell splits
 * them. Of two values for an option, the later one applies.
 */
export const ovnCtlWithSavedOptions = (node: string, ...args: readonly string[]) =>
  nodeCommand(node, 'sh', '-c', `. ${ovnCentralOptionsFile} && ${ovnCtl} $OVN_CTL_OPTS ${formatShellLine(args)}`);

/** Builds a command that starts a node's stopped servers with its saved options. */
export const startWithSavedOptionsCommand = (node: string) => ovnCtlWithSavedOptions(node, 'start_ovsdb');

/** Like {@link startWithSavedOptionsCommand}, but with `systemctl` if the node has it. */
export const startServerUnitsCommand = (nodes: KnownNodes, node: string) =>
  hasOlderImage(nodes, node)
    ? startWithSavedOptionsCommand(node)
    : nodeCommand(node, 'systemctl', 'start', ...serverUnits);

export const startNorthdCommand = (node: string, activeNbNode: ActiveBackupNode, activeSbNode: ActiveBackupNode) =>
  ovnCtlWithSavedOptions(node, '--ovn-manage-ovsdb=no', ...northdOptions(activeNbNode, activeSbNode), 'start_northd');

export const stopNorthdCommand = (node: string) => nodeCommand(node, ovnCtl, '--ovn-manage-ovsdb=no', 'stop_northd');

/**
 * Builds a command that waits until a node's entry point (`central` in its image) has started all its services and only
 * sleeps.
 */
export const awaitNodeStartCommand = (node: string) =>
  nodeCommand(node, 'sh', '-c', 'until pgrep -fx "sleep infinity" >/dev/null; do sleep 0.1; done');

/**
 * Builds a command that creates the logical switch ls0 with a port for each node, unless they exist, and waits until
 * northd has processed them.
 */
export const createDemoSwitchCommand = (node: string, labNodes: readonly ActiveBackupNode[]): NodeCommand =>
  withOwnTimeout(nodeCommand(node, 'ovn-nbctl', '--timeout=20', '--wait=sb', ...buildDemoSwitchArgs(labNodes)));
