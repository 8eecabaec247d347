import type { NodeCommand } from '../../../core/steps/step.ts';
import type { DatapathType } from '../datapath.ts';
import type { OvnPlace } from '../info.ts';
import { logicalPorts, workloadPort } from '../workloads/demo-ports.ts';
import { mtuCommand } from '../workloads/mtu.ts';
import { on } from '../../../core/recipes/commands.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { leftoversOf } from '../../../../shared/verdict/leftovers.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { serversOn } from '../../../core/recipes/database-health.ts';

/** The data folder of MicroOVN, as in its snap. */
export const common = '/var/snap/microovn/common';

/** The database in which MicroOVN keeps its members and tokens. */
export const clusterDatabase = {
  id: 'cluster',
  name: 'MicroOVN',
  socket: `${common}/run/cluster/db.sock`,
  ctl: `${common}/run/cluster/db.ctl`,
} as const;

/** OVN's databases, with the names of their control sockets in MicroOVN. */
export const ovnDatabases = [
  { id: 'nb', name: 'OVN_Northbound', ctl: `${common}/run/ovn/ovnnb_db.ctl`, raftPort: 6643 },
  { id: 'sb', name: 'OVN_Southbound', ctl: `${common}/run/ovn/ovnsb_db.ctl`, raftPort: 6644 },
] as const;

/** `microovn cluster add NAME`. Stores the token that it prints, for {@link joinMember}. */
export function addMember(peer: string, node: string): NodeCommand {
  return {
    node: peer,
    words: ['microovn', 'cluster', 'add', node],
    capture: { name: tokenOf(node), secret: true },
  };
}

export function joinMember(node: string): NodeCommand {
  return { node, words: ['microovn', 'cluster', 'join', { captured: tokenOf(node) }] };
}

const tokenOf = (node: string) => `token:${node}`;

/**
 * Deletes the token of an interrupted run. MicroOVN has no command for this, and refuses a second token for the same
 * name while the first one is valid.
 */
export function revokeToken(peer: string, node: string): NodeCommand {
  const transaction = [clusterDatabase.name, { op: 'delete', table: 'Token', where: [['name', '==', node]] }];
  return on(peer, 'ovsdb-client', 'transact', `unix:${clusterDatabase.socket}`, JSON.stringify(transaction));
}

/**
 * Sets the MTU of the integration bridge. Creates the bridge first, since nodes with older images may not have it yet.
 * @param demo also adds the port `vmK` of node-K
 */
export function integrationBridge(place: OvnPlace, datapath: DatapathType, demo: boolean): NodeCommand {
  const bridge = words(`--may-exist add-br br-int -- set bridge br-int datapath_type=${datapath} fail_mode=secure`);
  return mtuCommand(place.node, 'microovn.ovs-vsctl', [...bridge, ...(demo ? workloadPort(place) : []), '--']);
}

/** Creates the logical switch ls0 with the ports of these nodes, if they do not exist. */
export const logicalSwitch = (peer: string, places: readonly OvnPlace[]): NodeCommand =>
  on(peer, 'microovn.ovn-nbctl', '--timeout=20', ...logicalPorts(places));

const words = (line: string) => line.split(' ');

/**
 * Removes the servers of a node from OVN's databases, including old ones that were replaced but are still listed.
 * @param leaves the current server leaves by itself
 */
export function kick(view: LabView, node: string, leaves: boolean): readonly NodeCommand[] {
  return ovnDatabases.flatMap(({ id, ctl, name }) => {
    const database = view.databases.find((one) => one.id === id);
    if (database === undefined) return [];
    const { leader, voting } = quorumOf(database);
    const by = [...(leader === null ? [] : [leader]), ...voting].find((one) => one !== node);
    if (by === undefined) return [];
    return serversOn(database, node, leaves ? 'old' : 'all').map((server) =>
      on(by, 'microovn.ovn-appctl', '-t', ctl, 'cluster/kick', name, server),
    );
  });
}

/**
 * Removes replaced servers from the cluster database, on whichever node they were. A removal can take the vote of
 * another member too, and such a server would then leave the database without a majority.
 */
export function kickReplaced(view: LabView): readonly NodeCommand[] {
  const database = view.databases.find(({ id }) => id === clusterDatabase.id);
  if (database === undefined) return [];
  const { leader } = quorumOf(database);
  if (leader === null) return [];
  return leftoversOf(database)
    .filter(({ node }) => node !== null)
    .map(({ id }) =>
      on(leader, 'microovn.ovn-appctl', '-t', clusterDatabase.ctl, 'cluster/kick', clusterDatabase.name, id),
    );
}
