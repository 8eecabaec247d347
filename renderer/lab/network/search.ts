import { stripPrefixLength } from '../../../shared/network/network.ts';
import { filterByIds, type IndexedNetwork, type NetworkObject } from './objects.ts';

/**
 * Searches OVN's logical network. Returns the ids of the objects that have the query in a name or an address, or at the
 * start of their UUID. Exact matches come first, so `10.0.0.1` finds the port with that address before the one with
 * `10.0.0.10`. A match in an ACL, port group, route, NAT rule or load balancer finds the switch or router that has it.
 */
export function searchNetwork(network: IndexedNetwork, query: string): readonly string[] {
  const normalisedQuery = query.trim().toLowerCase();
  if (normalisedQuery === '') return [];
  const exactMatches: string[] = [];
  const partialMatches: string[] = [];
  const groupsByPort = new Map<string, readonly string[]>();
  for (const { name, ports } of network.portGroups)
    for (const port of ports) groupsByPort.set(port, [...(groupsByPort.get(port) ?? []), name]);
  for (const [id, object] of network.objects) {
    const texts = listSearchTexts(network, object, groupsByPort).map((text) => text.toLowerCase());
    // A short query would match the start of some UUID by chance.
    const isUuidPrefix = normalisedQuery.length >= 6 && id.startsWith(normalisedQuery);
    if (texts.includes(normalisedQuery) || isUuidPrefix) exactMatches.push(id);
    else if (texts.some((text) => text.includes(normalisedQuery))) partialMatches.push(id);
  }
  return [...exactMatches, ...partialMatches];
}

/**
 * Lists the searchable texts of an object: a switch or router (`owner`), or one of its ports.
 * @param groupsByPort for each port name, the names of the port groups that contain the port
 */
function listSearchTexts(
  network: IndexedNetwork,
  { kind, owner, port }: NetworkObject,
  groupsByPort: ReadonlyMap<string, readonly string[]>,
): readonly string[] {
  if (kind === 'switch' && port !== null) return [port.name, port.alias ?? '', port.mac ?? '', ...port.ips];
  if (kind === 'router' && port !== null)
    return [port.name, port.mac, ...port.networks, ...port.networks.map(stripPrefixLength)];
  const balancerTexts = filterByIds(network.loadBalancers, owner.loadBalancers).flatMap(
    ({ name, alias = '', vips }) => [name, alias, ...vips.map(({ vip }) => vip)],
  );
  const ruleTexts =
    kind === 'switch'
      ? [
          ...owner.subnets,
          ...filterByIds(network.acls, owner.acls).flatMap(({ name, match }) => [name, match]),
          ...new Set(owner.ports.flatMap(({ name }) => groupsByPort.get(name) ?? [])),
        ]
      : [
          ...owner.nat.map(({ externalIp }) => externalIp),
          ...owner.routes.filter((route) => route.kind === 'static').map(({ prefix }) => prefix),
        ];
  return [owner.name, owner.alias ?? '', ...ruleTexts, ...balancerTexts];
}
