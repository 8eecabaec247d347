/** The placement of a node on a host of an Incus cluster. */
export interface NodePlacement {
  readonly lab: string;
  /** The node's role. Nodes are spread per role, since only nodes with the same role can stand in for each other. */
  readonly role: string;
  readonly host: string;
}

/**
 * Chooses the host for a new node: the one with the fewest nodes of this role in its lab, and among those the one with
 * the fewest nodes overall. Thus no host has more of a lab's voters than necessary, and with three or more hosts none
 * has the majority. Returns null if there is no host.
 * @param hosts the available hosts, in order of preference
 */
export function chooseHost(
  hosts: readonly string[],
  placements: readonly NodePlacement[],
  { lab, role }: Omit<NodePlacement, 'host'>,
): string | null {
  const loads = hosts.map((host) => {
    const onHost = placements.filter((placement) => placement.host === host);
    const peers = onHost.filter((placement) => placement.lab === lab && placement.role === role);
    return { host, peerCount: peers.length, totalCount: onHost.length };
  });
  const [best] = loads.toSorted((a, b) => a.peerCount - b.peerCount || a.totalCount - b.totalCount);
  return best?.host ?? null;
}
