import { readMapColumn, readStringColumn, type OvsdbRow } from '../../../../../shared/ovsdb/rows.ts';

/**
 * For each table, the keys of `external_ids` in which OpenStack or ovn-kubernetes stores its own name for a row. One
 * list for all tables would be wrong, because a port also has the `neutron:network_name` of its switch.
 */
const aliasKeys = {
  Logical_Switch: ['neutron:network_name'],
  Logical_Router: ['neutron:router_name'],
  Logical_Switch_Port: ['neutron:port_name'],
  Load_Balancer: ['neutron:name', 'k8s.ovn.org/owner'],
} as const;

/**
 * Returns `{ alias }` with the name that OpenStack or Kubernetes gave a Northbound row, to be spread into its object.
 * Returns `{}` if it has none.
 */
export function readRowAlias(table: keyof typeof aliasKeys, row: OvsdbRow): { readonly alias?: string } {
  const externalIds = readMapColumn(row['external_ids']);
  const name = readStringColumn(row['name']);
  const alias = aliasKeys[table].map((key) => externalIds.get(key)).find(Boolean) ?? findPodName(name, externalIds);
  return alias === undefined || alias === name ? {} : { alias };
}

/** Returns `NAMESPACE/POD` for the port of a pod, which ovn-kubernetes names `NAMESPACE_POD`. */
function findPodName(name: string, externalIds: ReadonlyMap<string, string>): string | undefined {
  const namespace = externalIds.get('namespace') ?? '';
  const isPod = externalIds.get('pod') === 'true' && name.startsWith(`${namespace}_`);
  return isPod ? `${namespace}/${name.slice(namespace.length + 1)}` : undefined;
}
