/** A node with its host. */
export interface Placed {
  readonly lab: string;
  /** Only nodes with the same role replace each other. */
  readonly role: string;
  readonly host: string;
}

/**
 * Chooses the host for a new node: the one with the fewest nodes of this role in its lab, then the one with the fewest
 * nodes in all. So no host has more of a lab's voters than necessary, and with three hosts or more, none has the
 * majority.
 * @param hosts the available ones, in the order in which they are preferred
 */
export function chooseHost(
  hosts: readonly string[],
  others: readonly Placed[],
  { lab, role }: Omit<Placed, 'host'>,
): string | null {
  const count = (host: string, isCounted: (one: Placed) => boolean) =>
    others.filter((one) => one.host === host && isCounted(one)).length;
  const load = (host: string): readonly [number, number] => [
    count(host, (one) => one.lab === lab && one.role === role),
    count(host, () => true),
  ];
  const loads = hosts.map((host) => ({ host, load: load(host) }));
  const [best] = loads.toSorted((a, b) => a.load[0] - b.load[0] || a.load[1] - b.load[1]);
  return best?.host ?? null;
}
