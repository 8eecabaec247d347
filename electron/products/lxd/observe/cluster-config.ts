import { getCellText, type SqlResultRow } from './sql-results.ts';

/**
 * The cluster-wide configuration for database roles and images, with the defaults of LXD 5.0 and Incus 6
 * (lxd/cluster/config).
 */
export const clusterDefaults = {
  'cluster.max_voters': '3',
  'cluster.max_standby': '2',
  /** Seconds without a heartbeat after which a member is Offline. */
  'cluster.offline_threshold': '20',
  'cluster.images_minimal_replica': '3',
} as const;

/** The key that lists the servers of OVN's Northbound. */
export const northboundKey = 'network.ovn.northbound_connection';

/** The current values of the keys in `clusterDefaults`, and of `northboundKey` if that is set. */
export type ClusterConfig = Readonly<Record<keyof typeof clusterDefaults, string>>;

/**
 * Returns the effective cluster configuration.
 * @param rows the rows of the table `config`, which only has the keys that were set explicitly
 */
export function readClusterConfig(rows: readonly SqlResultRow[]): ClusterConfig {
  const entries = rows.map((row) => [getCellText(row, 'key'), getCellText(row, 'value')] as const);
  const isKnown = ([key]: readonly [string, string]) => key === northboundKey || Object.hasOwn(clusterDefaults, key);
  return { ...clusterDefaults, ...Object.fromEntries(entries.filter(isKnown)) };
}
