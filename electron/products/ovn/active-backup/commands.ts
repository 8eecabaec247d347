import type { NodeCommand } from '../../../core/steps/step.ts';
import type { NodeAddresses } from '../../../core/recipes/lab-objects.ts';
import { on } from '../../../core/recipes/commands.ts';
import { logicalPorts } from '../workloads/demo-ports.ts';

/** Clients, servers and replication use the same network. */
export const networks = [{ role: 'mgmt', title: 'Management', internal: false }] as const;
export type Server = NodeAddresses<'mgmt'>;

/** One of OVN's two databases, with the names and ports of ovn-ctl(8). */
export interface OvnDatabase {
  readonly id: 'nb' | 'sb';
  readonly short: 'OVN NB' | 'OVN SB';
  /** Name inside OVSDB. */
  readonly name: 'OVN_Northbound' | 'OVN_Southbound';
  readonly port: number;
}

export const databases: readonly [OvnDatabase, OvnDatabase] = [
  { id: 'nb', short: 'OVN NB', name: 'OVN_Northbound', port: 6641 },
  { id: 'sb', short: 'OVN SB', name: 'OVN_Southbound', port: 6642 },
];

/** Its path in Debian. */
export const ovnCtl = '/usr/share/ovn/scripts/ovn-ctl';

export const northdPid = '/var/run/ovn/ovn-northd.pid';

export const control = ({ id }: OvnDatabase) => `/var/run/ovn/ovn${id}_db.ctl`;

/** E.g. `tcp:172.28.31.12:6641`. */
export const remoteOf = ({ port }: OvnDatabase, { address }: Server) => `tcp:${address.mgmt}:${port}`;

/** A command for one server, e.g. `ovsdb-server/sync-status`. */
export const appctl = (node: string, database: OvnDatabase, verb: string, ...rest: string[]) =>
  on(node, 'ovn-appctl', '-t', control(database), `ovsdb-server/${verb}`, ...rest);

/** Servers listen on every address with plain TCP, as in OVN's documentation. */
export const insecure = databases.map(({ id }) => `--db-${id}-create-insecure-remote=yes`);

/** The source from which each of a node's two servers replicates. Null if it is active. */
export type Sources = Readonly<Record<'nb' | 'sb', Server | null>>;

/** Options of `ovn-ctl` that start a node's servers in these roles. */
export function serverOptions(sources: Sources): readonly string[] {
  const sync = databases.flatMap(({ id }) => {
    const source = sources[id];
    return source === null ? [] : [`--db-${id}-sync-from-addr=${source.address.mgmt}`];
  });
  return [...sync, ...insecure];
}

/**
 * Options with which northd connects to the active servers. Its default priority of -10 needs a privilege that the
 * nodes do not have.
 */
export function northdOptions(nb: Server, sb: Server): readonly string[] {
  const [north, south] = databases;
  if (north === undefined || south === undefined) return [];
  return [
    `--ovn-northd-nb-db=${remoteOf(north, nb)}`,
    `--ovn-northd-sb-db=${remoteOf(south, sb)}`,
    '--ovn-northd-priority=0',
  ];
}

/** Debian's units read the options of `ovn-ctl` from it. */
export const optionsFile = '/etc/default/ovn-central';

export const databaseFile = ({ id }: { readonly id: string }) => `/var/lib/ovn/ovn${id}_db.db`;

/** Keeps the file of a stopped server, which gives up its rows if it starts as a backup. */
export const keepFile = (node: string, database: OvnDatabase) =>
  on(node, 'cp', '--backup=numbered', databaseFile(database), `/var/lib/ovn/ovn${database.id}_db.backup`);

/** Saves options for the next start of the node in the file that Debian's units read. */
export function saveOptions(node: string, options: readonly string[]): NodeCommand {
  return { ...on(node, 'tee', optionsFile), stdin: [`OVN_CTL_OPTS="${options.join(' ')}"`] };
}

export const startServers = (node: string, sources: Sources) =>
  on(node, ovnCtl, ...serverOptions(sources), 'start_ovsdb');

/**
 * Starts the servers of a node that do not run, with the options in its file. As in Debian's units, the shell splits
 * them.
 */
export const startWithSavedOptions = (node: string) =>
  on(node, 'sh', '-c', `. /etc/default/ovn-central && ${ovnCtl} $OVN_CTL_OPTS start_ovsdb`);

export const startNorthd = (node: string, nb: Server, sb: Server) =>
  on(node, ovnCtl, '--ovn-manage-ovsdb=no', ...northdOptions(nb, sb), 'start_northd');

export const stopNorthd = (node: string) => on(node, ovnCtl, '--ovn-manage-ovsdb=no', 'stop_northd');

/**
 * Returns when the first program of a node (`central` in its image) has started all that it starts, and only sleeps.
 */
export const awaitStart = (node: string) =>
  on(node, 'sh', '-c', 'until pgrep -fx "sleep infinity" >/dev/null; do sleep 0.1; done');

/**
 * Creates the logical switch ls0 with a port for each of these nodes, unless they exist. Returns when northd has
 * processed them.
 */
export const logicalSwitch = (node: string, places: readonly Server[]): NodeCommand =>
  on(node, 'ovn-nbctl', '--timeout=20', '--wait=sb', ...logicalPorts(places));
