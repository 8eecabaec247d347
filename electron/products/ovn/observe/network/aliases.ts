import { readMapColumn, readStringColumn, type OvsdbRow } from '../../../../../shared/ovsdb/rows.ts';

/**
 * The keys of `external_ids` in which a cloud management system stores its own name for a row: those that
 * `ovn-nbctl show` prints after "aka", and for load balancers those of Octavia's OVN provider and of ovn-kubernetes.
 * They differ by table, since a port has `neutron:network_name` too.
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
  const [ids, name] = [readMapColumn(row['external_ids']), readStringColumn(row['name'])];
  const alias = aliasKeys[table].map((key) => ids.get(key)).find(Boolean) ?? findPodName(name, ids);
  return alias === undefined || alias === name ? {} : { alias };
}

/** Returns `NAMESPACE/POD` for the port of a pod, which ovn-kubernetes names `NAMESPACE_POD`. */
function findPodName(name: string, ids: ReadonlyMap<string, string>): string | undefined {
  const namespace = ids.get('namespace') ?? '';
  const isPod = ids.get('pod') === 'true' && name.startsWith(`${namespace}_`);
  return isPod ? `${namespace}/${name.slice(namespace.length + 1)}` : undefined;
}
