import type { RecipeListing } from '../../shared/model/recipe.ts';

/**
 * The group and the one-line description under which the Home screen lists each shipped recipe, including the shipped
 * recipe folders. Within a group, the recipes keep their order.
 */
const listings: ReadonlyMap<string, RecipeListing> = new Map([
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
  ['incus-ovn', { group: 'machines', line: 'A small cloud, with running instances' }],
  ['openattic', { group: 'machines', line: 'Storage hosts that share one database' }],
]);

/**
 * Returns the `listing` field of a recipe's card on the Home screen, or an empty object for a recipe that is not
 * shipped with Quorate.
 */
export function getRecipeListing(kind: string): { readonly listing?: RecipeListing } {
  const listing = listings.get(kind);
  return listing === undefined ? {} : { listing };
}
