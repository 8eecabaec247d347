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
  others: readonly NodePlacement[],
  { lab, role }: Omit<NodePlacement, 'host'>,
): string | null {
  const count = (host: string, isCounted: (one: NodePlacement) => boolean) =>
    others.filter((one) => one.host === host && isCounted(one)).length;
  const load = (host: string): readonly [number, number] => [
    count(host, (one) => one.lab === lab && one.role === role),
    count(host, () => true),
  ];
  const loads = hosts.map((host) => ({ host, load: load(host) }));
  const [best] = loads.toSorted((a, b) => a.load[0] - b.load[0] || a.load[1] - b.load[1]);
  return best?.host ?? null;
}
