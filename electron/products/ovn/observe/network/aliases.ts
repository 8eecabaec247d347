import { stringMap, text, type Row } from '../../../../../shared/ovsdb/rows.ts';

/**
 * The keys of `external_ids` that have the owner's name for a row: those that `ovn-nbctl show` prints after "aka", and
 * for load balancers those of Octavia's OVN provider and of ovn-kubernetes. They differ by table, since a port has
 * `neutron:network_name` too.
 */
const keys = {
  Logical_Switch: ['neutron:network_name'],
  Logical_Router: ['neutron:router_name'],
  Logical_Switch_Port: ['neutron:port_name'],
  Load_Balancer: ['neutron:name', 'k8s.ovn.org/owner'],
} as const;

/** The `alias` of a row, to be spread into its object. Empty if it has none. */
export function aliasOf(table: keyof typeof keys, row: Row): { readonly alias?: string } {
  const [ids, name] = [stringMap(row['external_ids']), text(row['name'])];
  const alias = keys[table].map((key) => ids.get(key)).find(Boolean) ?? podOf(name, ids);
  return alias === undefined || alias === name ? {} : { alias };
}

/** ovn-kubernetes calls the port of a pod `NAMESPACE_POD`. */
function podOf(name: string, ids: ReadonlyMap<string, string>): string | undefined {
  const namespace = ids.get('namespace') ?? '';
  const isPod = ids.get('pod') === 'true' && name.startsWith(`${namespace}_`);
  return isPod ? `${namespace}/${name.slice(namespace.length + 1)}` : undefined;
}
