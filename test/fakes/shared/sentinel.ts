import type { DatabaseView } from '../../../shared/model/database.ts';
import { activeBackup, cluster, type SyncCondition } from './replicas.ts';

/**
 * Builds the databases of a Valkey lab, with one condition per node. A node that is `dead` has lost its Sentinel too.
 * @param primary the number of the node from which the replicas replicate
 */
export function valkeyWithSentinel(
  conditions: readonly SyncCondition[],
  primary: number,
): readonly [valkey: DatabaseView, sentinel: DatabaseView] {
  const overrides = { id: 'valkey', short: 'Valkey', promotedBy: 'Sentinel', promotionNeeds: ['sentinel'] };
  const valkey = activeBackup(conditions, primary, overrides);
  const votes = conditions.map((condition) => (condition === 'dead' ? 'silent' : 'up'));
  const group = cluster(votes, true, { id: 'sentinel', short: 'Sentinel', withoutQuorum: 'freezes' });
  const words = { ...valkey.traits.words, leader: 'primary', leaders: 'primaries', follower: 'replica' };
  return [
    {
      ...valkey,
      traits: { ...valkey.traits, words },
      replicas: valkey.replicas.map((one, at) => (one.answers ? one : { ...one, leads: at + 1 === primary })),
    },
    {
      ...group,
      traits: { ...group.traits, leaderless: true, manager: 'Sentinel' },
      replicas: group.replicas.map((one) => ({ ...one, kind: one.answers ? 'voter' : 'gone', leads: false })),
    },
  ];
}
