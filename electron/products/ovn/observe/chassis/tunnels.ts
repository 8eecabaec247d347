import { compareNames } from '../../../../../shared/text/name-order.ts';
import type { TunnelView } from '../../../../../shared/model/lab-network.ts';
import { readSetColumn, readMapColumn, readStringColumn, type OvsdbTables } from '../../../../../shared/ovsdb/rows.ts';
import type { TableRequests } from '../ovsdb/monitors.ts';

/**
 * The monitored tables of a node's Open_vSwitch database: OVN's settings, and its Geneve ports
 * (ovs-vswitchd.conf.db(5)).
 */
export const switchTables: TableRequests = {
  Open_vSwitch: { columns: ['external_ids'] },
  Interface: {
    columns: ['type', 'options', 'error', 'bfd_status', 'ofport'],
    where: [['type', '==', 'geneve']],
  },
};

/** A node, with the tunnel ports that its Open vSwitch has towards other nodes. */
export interface NodeTunnelEnds {
  readonly node: string;
  readonly runs: boolean;
  /** The node's addresses on networks from which it is disconnected. */
  readonly detached: readonly string[];
  /** Whether its Open vSwitch responds. If not, `remotes` are the last known tunnel ports. */
  readonly answers: boolean;
  readonly remotes: readonly TunnelEnd[];
}

/** One Geneve port of a node, i.e. its end of a tunnel. */
export interface TunnelEnd {
  /** The address of the other end. */
  readonly address: string;
  /** The OpenFlow port number, or null until ovs-vswitchd has created the port. */
  readonly port: number | null;
  /** Whether the port has no error, and its BFD session, if it has one, is up. */
  readonly works: boolean;
  /** Whether its BFD session is up. Omitted if BFD does not run on the tunnel. */
  readonly bfd?: boolean;
}

/**
 * Two nodes of which at least one has a tunnel port towards the other. `reports` has at most one port of each; `by` is
 * the node that has it.
 */
export interface TunnelPair {
  readonly from: NodeTunnelEnds;
  readonly to: NodeTunnelEnds;
  readonly reports: readonly (TunnelEnd & { readonly by: string })[];
}

/**
 * Extracts the ends of OVN's tunnels from a node's Open_vSwitch database. OVN's ports take their key from the flow. A
 * port with a fixed key was created by the user, and is skipped.
 */
export function readTunnelEnds(tables: OvsdbTables): readonly TunnelEnd[] {
  return [...tables.table('Interface').values()].flatMap((row) => {
    const options = readMapColumn(row['options']);
    const address = options.get('remote_ip');
    const bfd = readMapColumn(row['bfd_status']).get('state');
    const works = readStringColumn(row['error']) === '' && (bfd === undefined || bfd === 'up');
    const [ofport] = readSetColumn(row['ofport']);
    const port = typeof ofport === 'number' && ofport > 0 ? ofport : null;
    if (address === undefined || options.get('key') !== 'flow') return [];
    return [{ address, port, works, ...(bfd === undefined ? {} : { bfd: bfd === 'up' }) }];
  });
}

/** Lists the pairs of nodes that have a tunnel, sorted by name. Tunnels to addresses outside the lab are left out. */
export function listTunnelPairs(
  ends: readonly NodeTunnelEnds[],
  nodeAt: (address: string) => string | null,
): readonly TunnelPair[] {
  const byNode = new Map(ends.map((end) => [end.node, end]));
  const pairs = new Map<
    string,
    { from: NodeTunnelEnds; to: NodeTunnelEnds; reports: (TunnelEnd & { by: string })[] }
  >();
  for (const end of ends)
    for (const remote of end.remotes) {
      const peer = byNode.get(nodeAt(remote.address) ?? '');
      if (peer === undefined || peer === end) continue;
      const [from, to] = end.node < peer.node ? [end, peer] : [peer, end];
      const key = `${from.node} ${to.node}`;
      const pair = pairs.get(key) ?? { from, to, reports: [] };
      const isFirstPortOfNode = pair.reports.every(({ by }) => by !== end.node);
      if (isFirstPortOfNode) pair.reports.push({ ...remote, by: end.node });
      pairs.set(key, pair);
    }
  return [...pairs.values()].toSorted(
    (a, b) => compareNames(a.from.node, b.from.node) || compareNames(a.to.node, b.to.node),
  );
}

/**
 * Builds the view of a tunnel. Its state is `half` if only one of the nodes has a port for it.
 * @param crosses whether packets were just seen to cross it in both directions; null if that is unknown
 */
export function buildTunnelView(pair: TunnelPair, crosses: boolean | null): TunnelView {
  return { from: pair.from.node, to: pair.to.node, type: 'geneve', state: tunnelState(pair, crosses) };
}

/** Derives a tunnel's state from its nodes, then from its two ports, and only then from the test with packets. */
function tunnelState({ from, to, reports }: TunnelPair, crosses: boolean | null): TunnelView['state'] {
  const isCut = reports.some(({ address }) => from.detached.includes(address) || to.detached.includes(address));
  if (!from.runs || !to.runs || isCut) return 'down';
  if (!from.answers || !to.answers) return 'unknown';
  if (reports.some((report) => !report.works)) return 'down';
  if (reports.length < 2) return 'half';
  if (crosses === null) return 'unknown';
  return crosses ? 'up' : 'down';
}
