import { compareNames } from '../../../../../shared/text/name-order.ts';
import type { TunnelView } from '../../../../../shared/model/lab-network.ts';
import { readSetColumn, readMapColumn, readStringColumn, type OvsdbTables } from '../../../../../shared/ovsdb/rows.ts';
import type { TableRequests } from '../ovsdb/monitors.ts';

/**
 * The monitored tables of a node's Open_vSwitch database: OVN's settings, and its interfaces
 * (ovs-vswitchd.conf.db(5)).
 */
export const switchTables: TableRequests = {
  Open_vSwitch: { columns: ['external_ids'] },
  Interface: {
    columns: 'name type options external_ids error bfd_status ofport mtu mtu_request admin_state'.split(' '),
  },
};

/** A node, with the ends of the tunnels that its Open vSwitch has towards other nodes. */
export interface NodeTunnelEnds {
  readonly node: string;
  readonly isRunning: boolean;
  /** The node's addresses on networks from which it is disconnected. */
  readonly detachedAddresses: readonly string[];
  /** Whether its Open vSwitch responds. If not, its tunnel ends are the last known ones. */
  readonly answers: boolean;
  readonly tunnelEnds: readonly TunnelEnd[];
}

/** One Geneve port of a node, i.e. its end of a tunnel. */
export interface TunnelEnd {
  readonly remoteAddress: string;
  /** The OpenFlow port number, or null until ovs-vswitchd has created the port. */
  readonly openFlowPort: number | null;
  /** Whether the port has no error, and its BFD session, if it has one, is up. */
  readonly isWorking: boolean;
  /** Omitted if BFD does not run on the tunnel. */
  readonly isBfdUp?: boolean;
}

/** Two nodes of which at least one has a tunnel end towards the other. */
export interface TunnelPair {
  readonly from: NodeTunnelEnds;
  readonly to: NodeTunnelEnds;
  /** At most one end of each node. */
  readonly ends: readonly (TunnelEnd & { readonly reportingNode: string })[];
}

/**
 * Extracts the ends of OVN's tunnels from a node's Open_vSwitch database. OVN's ports have the option `key=flow`. A
 * port with a fixed key was created by the user, and is skipped.
 */
export function readTunnelEnds(tables: OvsdbTables): readonly TunnelEnd[] {
  return [...tables.getTable('Interface').values()].flatMap((row) => {
    const options = readMapColumn(row['options']);
    const address = options.get('remote_ip');
    const bfdState = readMapColumn(row['bfd_status']).get('state');
    const works = readStringColumn(row['error']) === '' && (bfdState === undefined || bfdState === 'up');
    const [ofport] = readSetColumn(row['ofport']);
    const port = typeof ofport === 'number' && ofport > 0 ? ofport : null;
    if (readStringColumn(row['type']) !== 'geneve' || address === undefined || options.get('key') !== 'flow') return [];
    return [
      {
        remoteAddress: address,
        openFlowPort: port,
        isWorking: works,
        ...(bfdState === undefined ? {} : { isBfdUp: bfdState === 'up' }),
      },
    ];
  });
}

/** Lists the pairs of nodes that have a tunnel, sorted by name. Tunnels to addresses outside the lab are left out. */
export function listTunnelPairs(
  hosts: readonly NodeTunnelEnds[],
  findNodeByAddress: (address: string) => string | null,
): readonly TunnelPair[] {
  const hostsByName = new Map(hosts.map((host) => [host.node, host]));
  const pairs = new Map<
    string,
    { from: NodeTunnelEnds; to: NodeTunnelEnds; ends: (TunnelEnd & { reportingNode: string })[] }
  >();
  for (const host of hosts)
    for (const end of host.tunnelEnds) {
      const peer = hostsByName.get(findNodeByAddress(end.remoteAddress) ?? '');
      if (peer === undefined || peer === host) continue;
      const [from, to] = host.node < peer.node ? [host, peer] : [peer, host];
      const key = `${from.node} ${to.node}`;
      const pair = pairs.get(key) ?? { from, to, ends: [] };
      const isFirstEndOfNode = pair.ends.every(({ reportingNode }) => reportingNode !== host.node);
      if (isFirstEndOfNode) pair.ends.push({ ...end, reportingNode: host.node });
      pairs.set(key, pair);
    }
  return [...pairs.values()].toSorted(
    (a, b) => compareNames(a.from.node, b.from.node) || compareNames(a.to.node, b.to.node),
  );
}

/**
 * Builds the view of a tunnel. Its state is `half` if only one of the nodes has an end of it.
 * @param carriesPackets whether packets were just seen to cross it in both directions; null if that is unknown
 */
export function buildTunnelView(pair: TunnelPair, carriesPackets: boolean | null): TunnelView {
  return { from: pair.from.node, to: pair.to.node, type: 'geneve', state: getTunnelState(pair, carriesPackets) };
}

/** Derives a tunnel's state from its nodes, then from its two ends, and only then from the test with packets. */
function getTunnelState({ from, to, ends }: TunnelPair, carriesPackets: boolean | null): TunnelView['state'] {
  const isCut = ends.some(
    ({ remoteAddress }) =>
      from.detachedAddresses.includes(remoteAddress) || to.detachedAddresses.includes(remoteAddress),
  );
  if (!from.isRunning || !to.isRunning || isCut) return 'down';
  if (!from.answers || !to.answers) return 'unknown';
  if (ends.some((end) => !end.isWorking)) return 'down';
  if (ends.length < 2) return 'half';
  if (carriesPackets === null) return 'unknown';
  return carriesPackets ? 'up' : 'down';
}
