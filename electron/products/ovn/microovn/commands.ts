import type { NodeCommand } from '../../../core/steps/step.ts';
import type { DatapathType } from '../datapath.ts';
import type { OvnNodeAddresses } from '../info.ts';
import { buildDemoSwitchArgs, buildDemoInterfaceArgs } from '../workloads/demo-ports.ts';
import { buildWorkloadMtuCommand } from '../workloads/mtu.ts';
import { nodeCommand, withOwnTimeout } from '../../../core/recipes/commands.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listLeftoverServers } from '../../../../shared/verdict/leftovers.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { listRaftServerIds } from '../../../core/recipes/database-health.ts';

/** The data folder of MicroOVN, as in its snap. */
export const microovnCommonFolder = '/var/snap/microovn/common';

/** The Raft database in which MicroOVN keeps its members and tokens. It is separate from OVN's two databases. */
export const clusterDatabase = {
  id: 'cluster',
  name: 'MicroOVN',
  socket: `${microovnCommonFolder}/run/cluster/db.sock`,
  ctl: `${microovnCommonFolder}/run/cluster/db.ctl`,
} as const;

/** Returns the path of a database's file. The id `cluster` stands for MicroOVN's own database. */
export const getDatabaseFile = (id: string): string =>
  id === clusterDatabase.id
    ? `${microovnCommonFolder}/state/database/microovn.db`
    : `${microovnCommonFolder}/data/central/db/ovn${id}_db.db`;

/** OVN's databases, with the names of their control sockets in MicroOVN. */
export const microovnOvnDatabases = [
  { id: 'nb', name: 'OVN_Northbound', ctl: `${microovnCommonFolder}/run/ovn/ovnnb_db.ctl`, raftPort: 6643 },
  { id: 'sb', name: 'OVN_Southbound', ctl: `${microovnCommonFolder}/run/ovn/ovnsb_db.ctl`, raftPort: 6644 },
] as const;

/**
 * Builds `microovn cluster add NODE`, to run on `executingNode`, which is already a member. The token that it prints is
 * captured for {@link buildJoinCommand}.
 */
export function buildAddMemberCommand(executingNode: string, node: string): NodeCommand {
  return {
    node: executingNode,
    words: ['microovn', 'cluster', 'add', node],
    capture: { name: getTokenName(node), secret: true },
  };
}

/** Builds `microovn cluster join`, with the token that {@link buildAddMemberCommand} captured for this node. */
export function buildJoinCommand(node: string): NodeCommand {
  return { node, words: ['microovn', 'cluster', 'join', { captured: getTokenName(node) }] };
}

const getTokenName = (node: string) => `token:${node}`;

/**
 * Builds a command that deletes the token left by an interrupted run. MicroOVN has no command for this, and refuses a
 * second token for the same name while the first one is valid.
 */
export function buildRevokeTokenCommand(executingNode: string, node: string): NodeCommand {
  const transaction = [clusterDatabase.name, { op: 'delete', table: 'Token', where: [['name', '==', node]] }];
  return nodeCommand(
    executingNode,
    'ovsdb-client',
    'transact',
    `unix:${clusterDatabase.socket}`,
    JSON.stringify(transaction),
  );
}

/**
 * Builds one `ovs-vsctl` transaction that creates the integration bridge `br-int` if it is missing, optionally adds the
 * demo workload's interface, and sets the bridge's MTU. Nodes with older images may not have the bridge yet.
 */
export function buildMicroovnBridgeCommand(
  labNode: OvnNodeAddresses,
  datapath: DatapathType,
  addsDemoPort: boolean,
): NodeCommand {
  const createBridge = `--may-exist add-br br-int -- set bridge br-int datapath_type=${datapath} fail_mode=secure`;
  // `--` separates the commands of a transaction. `buildWorkloadMtuCommand` appends the last one, which sets the MTU.
  return buildWorkloadMtuCommand(labNode.node, 'microovn.ovs-vsctl', [
    ...createBridge.split(' '),
    ...(addsDemoPort ? buildDemoInterfaceArgs(labNode) : []),
    '--',
  ]);
}

/** Builds a command that creates the logical switch ls0 with the ports of these nodes, if they do not exist. */
export const buildMicroovnSwitchCommand = (executingNode: string, labNodes: readonly OvnNodeAddresses[]): NodeCommand =>
  withOwnTimeout(nodeCommand(executingNode, 'microovn.ovn-nbctl', '--timeout=20', ...buildDemoSwitchArgs(labNodes)));

/**
 * Builds the `cluster/kick` commands that remove a node's servers from OVN's two databases. Besides its current server,
 * a node can have *leftover* servers: earlier ones that were replaced, but are still listed as members.
 * @param leavesByItself whether the node's current server leaves by itself, so that only the leftovers are kicked
 */
export function buildMicroovnKickCommands(
  view: LabView,
  node: string,
  leavesByItself: boolean,
): readonly NodeCommand[] {
  return microovnOvnDatabases.flatMap(({ id, ctl, name }) => {
    const database = view.databases.find((one) => one.id === id);
    if (database === undefined) return [];
    const { leader, voting } = getQuorum(database);
    // The leader if possible, otherwise any voter, but never the node that is kicked.
    const executingNode = [...(leader === null ? [] : [leader]), ...voting].find((one) => one !== node);
    if (executingNode === undefined) return [];
    // The scope `old` lists only the leftovers.
    return listRaftServerIds(database, node, leavesByItself ? 'old' : 'all').map((server) =>
      nodeCommand(executingNode, 'microovn.ovn-appctl', '-t', ctl, 'cluster/kick', name, server),
    );
  });
}

/**
 * Builds the commands that remove leftover servers from MicroOVN's own cluster database. Run them before removing a
 * member: leftovers count as voters but never vote, so the removal could otherwise cost the majority.
 *
 * This only covers servers that a new server on the same node has replaced. A leftover whose address belongs to no node
 * of the lab stays listed.
 */
export function buildKickLeftoverServersCommands(view: LabView): readonly NodeCommand[] {
  const database = view.databases.find(({ id }) => id === clusterDatabase.id);
  if (database === undefined) return [];
  const { leader } = getQuorum(database);
  if (leader === null) return [];
  const isOnLabNode = ({ node }: { readonly node: string | null }) => node !== null;
  return listLeftoverServers(database)
    .filter(isOnLabNode)
    .map(({ id }) =>
      nodeCommand(leader, 'microovn.ovn-appctl', '-t', clusterDatabase.ctl, 'cluster/kick', clusterDatabase.name, id),
    );
}

/**
 * Builds the command that gives a node's Open vSwitch these `external_ids` from its first start. Open vSwitch does not
 * run before the node joins, so they go into the file from which its database is created.
 */
export function buildSwitchTemplateCommand(node: string, externalIds: readonly (readonly [string, string])[]) {
  const table = 'Open_vSwitch';
  const transaction = [
    table,
    { op: 'delete', table, where: [] },
    { op: 'insert', table, row: { external_ids: ['map', externalIds] } },
  ];
  return nodeCommand(
    node,
    '/usr/bin/ovsdb-tool',
    'transact',
    '/usr/local/lib/microovn/conf.db',
    JSON.stringify(transaction),
  );
}
