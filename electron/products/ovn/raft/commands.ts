import type { DatapathType } from '../datapath.ts';
import type { OvnNodeAddresses } from '../info.ts';
import { buildDemoInterfaceArgs } from '../workloads/demo-ports.ts';
import { nodeCommand, withOwnTimeout } from '../../../core/recipes/commands.ts';
import { ovnServices } from '../services.ts';
import type { Service } from '../../../core/recipes/service-commands.ts';
import { parseEndpoint } from '../observe/routes/endpoints.ts';

/** One of OVN's two databases in the Raft recipe, with the names and ports that OVN uses (ovn-ctl(8)). */
export interface RaftOvnDatabase {
  readonly id: 'nb' | 'sb';
  /** The database's name in its OVSDB schema. */
  readonly name: 'OVN_Northbound' | 'OVN_Southbound';
  readonly raftPort: number;
  readonly clientPort: number;
}

export const raftDatabases: readonly RaftOvnDatabase[] = [
  { id: 'nb', name: 'OVN_Northbound', raftPort: 6643, clientPort: 6641 },
  { id: 'sb', name: 'OVN_Southbound', raftPort: 6644, clientPort: 6642 },
];

/** The services of a member besides Open vSwitch: its database servers and their clients. The deploy enables them. */
export const raftServices = {
  servers: [ovnServices.nb, ovnServices.sb],
  clients: [ovnServices.northd, ovnServices.controller],
} as const;

/**
 * Returns the path of a file that exists as soon as runit supervises a service. Before that, `sv` fails (runsv(8),
 * `supervise/ok`).
 */
export const getSuperviseFile = ({ runitName }: Service) => `/etc/service/${runitName}/supervise/ok`;

export const getRunScript = ({ runitName }: Service) => `/etc/service/${runitName}/run`;

export type OvsdbTransport = 'tcp' | 'ssl';

/** The parsed settings of the recipe `ovn-raft`. */
export interface OvnRaftSettings {
  readonly transport: OvsdbTransport;
  /** The Raft election timer in milliseconds. */
  readonly electionTimer: number;
  readonly datapath: DatapathType;
  /** Whether the lab gets a demo network, with one workload on each node. */
  readonly demo: boolean;
}

export const getRaftDatabaseFile = ({ id }: { readonly id: string }) => `/var/lib/ovn/ovn${id}_db.db`;
export const getRaftControlSocket = (database: RaftOvnDatabase) => `/var/run/ovn/ovn${database.id}_db.ctl`;
export const getRaftClientSocket = (database: RaftOvnDatabase) => `unix:/var/run/ovn/ovn${database.id}_db.sock`;

/** A node with servers. In an existing lab, they may have other addresses than a deploy gives them. */
export interface RaftServerNode extends OvnNodeAddresses {
  /** By database: the addresses for Raft and for clients, as far as they are known. */
  readonly replicas?: ReadonlyMap<string, Readonly<Record<'address' | 'clientAddress', string | undefined>>>;
}

/** Formats the address at which a node's server talks Raft, e.g. `tcp:172.28.31.12:6643`. */
export const formatRaftAddress = (database: RaftOvnDatabase, labNode: RaftServerNode, transport: OvsdbTransport) =>
  labNode.replicas?.get(database.id)?.address ?? `${transport}:${labNode.addressByRole.mgmt}:${database.raftPort}`;

/** Formats the address at which a node's server accepts clients, e.g. `tcp:172.28.31.12:6641`. */
export const formatClientAddress = (database: RaftOvnDatabase, labNode: RaftServerNode, transport: OvsdbTransport) =>
  labNode.replicas?.get(database.id)?.clientAddress ??
  `${transport}:${labNode.addressByRole.mgmt}:${database.clientPort}`;

/** Builds the command that creates the database file of a cluster's first server. */
export function buildCreateClusterCommand(
  database: RaftOvnDatabase,
  labNode: RaftServerNode,
  transport: OvsdbTransport,
  electionTimerMs: number,
) {
  return nodeCommand(
    labNode.node,
    'ovsdb-tool',
    `--election-timer=${electionTimerMs}`,
    'create-cluster',
    getRaftDatabaseFile(database),
    `/usr/share/ovn/ovn-${database.id}.ovsschema`,
    formatRaftAddress(database, labNode, transport),
  );
}

/**
 * Builds the command that creates the database file of a further server. When that server starts, it joins the cluster
 * through `existingMember`.
 */
export function buildJoinClusterCommand(
  database: RaftOvnDatabase,
  labNode: RaftServerNode,
  existingMember: RaftServerNode,
  transport: OvsdbTransport,
) {
  return nodeCommand(
    labNode.node,
    'ovsdb-tool',
    'join-cluster',
    getRaftDatabaseFile(database),
    database.name,
    formatRaftAddress(database, labNode, transport),
    formatRaftAddress(database, existingMember, transport),
  );
}

/** Builds the command that sets a new server's port for clients in its run script, unless that has it already. */
export function buildClientPortCommands({ id, clientPort }: RaftOvnDatabase, { node, replicas }: RaftServerNode) {
  const port = parseEndpoint(replicas?.get(id)?.clientAddress ?? '')?.port ?? clientPort;
  const runScript = getRunScript(ovnServices[id]);
  return port === clientPort ? [] : [nodeCommand(node, 'sed', '-i', `s/ ${clientPort}$/ ${port}/`, runScript)];
}

/**
 * Returns the Open vSwitch settings with the addresses of all servers: `ovn-remote` for the Southbound, and `ovn-nb`
 * for ovn-northd and ovn-nbctl.
 */
function buildRemoteSettings(servers: readonly RaftServerNode[], transport: OvsdbTransport): readonly string[] {
  const [northboundRemotes, southboundRemotes] = raftDatabases.map((database) =>
    servers.map((one) => formatClientAddress(database, one, transport)).join(','),
  );
  return [`external-ids:ovn-remote="${southboundRemotes}"`, `external-ids:ovn-nb="${northboundRemotes}"`];
}

/**
 * Builds the command that configures a node as a chassis. With the setting `demo`, it also adds the node's workload
 * port in the same transaction.
 */
export function buildRaftChassisCommand(
  labNode: OvnNodeAddresses,
  labNodes: readonly RaftServerNode[],
  { transport, datapath, demo }: OvnRaftSettings,
) {
  return withOwnTimeout(
    nodeCommand(
      labNode.node,
      ...splitArgs('ovs-vsctl --timeout=20 set'),
      'open_vswitch',
      '.',
      `external-ids:system-id=${labNode.node}`,
      `external-ids:hostname=${labNode.node}`,
      ...buildRemoteSettings(labNodes, transport),
      'external-ids:ovn-encap-type=geneve',
      `external-ids:ovn-encap-ip=${labNode.addressByRole.underlay}`,
      ...splitArgs(`-- --may-exist add-br br-int -- set bridge br-int datapath_type=${datapath} fail_mode=secure`),
      ...(demo ? buildDemoInterfaceArgs(labNode) : []),
    ),
  );
}

const splitArgs = (line: string) => line.split(' ');
