import { withoutLength } from '../../../shared/network/network.ts';
import { withIds, type Indexed, type NetworkObject } from './objects.ts';

/**
 * The ids of the objects with this text in a name or an address, or at the start of their UUID. Exact matches come
 * first, so that `10.0.0.1` finds that port before `10.0.0.10`. ACLs, port groups, routes, NAT rules and load balancers
 * are found as the switch or router that has them.
 */
export function search(network: Indexed, query: string): readonly string[] {
  const wanted = query.trim().toLowerCase();
  if (wanted === '') return [];
  const exact: string[] = [];
  const partly: string[] = [];
  const groupsOf = new Map<string, readonly string[]>();
  for (const { name, ports } of network.portGroups)
    for (const port of ports) groupsOf.set(port, [...(groupsOf.get(port) ?? []), name]);
  for (const [id, object] of network.objects) {
    const texts = textsOf(network, object, groupsOf).map((text) => text.toLowerCase());
    // A few digits would be the start of some UUID by chance.
    if (texts.includes(wanted) || (wanted.length >= 6 && id.startsWith(wanted))) exact.push(id);
    else if (texts.some((text) => text.includes(wanted))) partly.push(id);
  }
  return [...exact, ...partly];
}

/** @param groupsOf the port groups, by the name of each of their ports */
function textsOf(
  network: Indexed,
  { kind, owner, port }: NetworkObject,
  groupsOf: ReadonlyMap<string, readonly string[]>,
): readonly string[] {
  if (kind === 'switch' && port !== null) return [port.name, port.alias ?? '', port.mac ?? '', ...port.ips];
  if (kind === 'router' && port !== null)
    return [port.name, port.mac, ...port.networks, ...port.networks.map(withoutLength)];
  const balancers = withIds(network.loadBalancers, owner.loadBalancers).flatMap(({ name, alias = '', vips }) => [
    name,
    alias,
    ...vips.map(({ vip }) => vip),
  ]);
  const own =
    kind === 'switch'
      ? [
          ...owner.subnets,
          ...withIds(network.acls, owner.acls).flatMap(({ name, match }) => [name, match]),
          ...new Set(owner.ports.flatMap(({ name }) => groupsOf.get(name) ?? [])),
        ]
      : [
          ...owner.nat.map(({ externalIp }) => externalIp),
          ...owner.routes.filter((route) => route.kind === 'static').map(({ prefix }) => prefix),
        ];
  return [owner.name, owner.alias ?? '', ...own, ...balancers];
}
