import type { Listing } from '../../shared/model/recipe.ts';

/** Where Home lists each shipped recipe, also those that are folders. A group keeps the order of the recipes. */
const listings: ReadonlyMap<string, Listing> = new Map([
  ['microovn', { group: 'networks', line: 'OVN, set up with a few commands' }],
  ['ovn-raft', { group: 'networks', line: 'Two databases that elect their leaders' }],
  ['ovn-active-backup', { group: 'networks', line: 'One active server; you promote' }],
  ['ovn-pacemaker', { group: 'networks', line: 'Pacemaker promotes a server' }],
  ['postgres', { group: 'databases', line: 'A primary with standbys; you promote' }],
  ['etcd', { group: 'databases', line: 'The key-value store of Kubernetes' }],
  ['patroni', { group: 'databases', line: 'PostgreSQL that fails over by itself' }],
  ['valkey', { group: 'databases', line: 'A fork of Redis that fails over by itself' }],
  ['lxd', { group: 'machines', line: 'Containers and VMs on many hosts' }],
  ['incus', { group: 'machines', line: 'The community fork of LXD' }],
  ['openattic', { group: 'machines', line: 'Storage hosts that share one database' }],
]);

/** The part of a recipe's card that says where it is listed. Empty if it is not shipped. */
export function listingOf(kind: string): { readonly listing?: Listing } {
  const listing = listings.get(kind);
  return listing === undefined ? {} : { listing };
}
