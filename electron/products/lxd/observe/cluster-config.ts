import { textOf, type Row } from './sql-results.ts';

/**
 * Settings about the database roles and images of the whole cluster, with the values of LXD 5.0 and Incus 6 if they are
 * not set (lxd/cluster/config).
 */
export const clusterDefaults = {
  'cluster.max_voters': '3',
  'cluster.max_standby': '2',
  /** Seconds without a heartbeat after which a member is Offline. */
  'cluster.offline_threshold': '20',
  'cluster.images_minimal_replica': '3',
} as const;

/** The values as they are now. */
export type ClusterConfig = Readonly<Record<keyof typeof clusterDefaults, string>>;

/** @param rows of the table `config`, which has only those that were set */
export function clusterConfig(rows: readonly Row[]): ClusterConfig {
  const set = rows.map((row) => [textOf(row, 'key'), textOf(row, 'value')] as const);
  return { ...clusterDefaults, ...Object.fromEntries(set.filter(([key]) => Object.hasOwn(clusterDefaults, key))) };
}
