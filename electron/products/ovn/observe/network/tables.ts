import type { TableRequests } from '../ovsdb/monitors.ts';

/**
 * Builds the monitor request of a table from space-separated column names. Those in `sets` can hold several elements.
 */
const table = (columns: string, sets = '') => {
  const setColumns = sets.split(' ').filter((column) => column !== '');
  return { columns: [...columns.split(' '), ...setColumns], sets: setColumns };
};

/**
 * The monitored tables of OVN_Northbound (ovn-nb(5)). Ports and ACLs are requested with all columns, because naming
 * `peer` or `tier` would fail on OVN 23.03, which lacks them.
 */
export const northboundTables: TableRequests = {
  NB_Global: table('nb_cfg sb_cfg external_ids'),
  Logical_Switch: table('name other_config external_ids', 'ports acls load_balancer load_balancer_group'),
  Logical_Switch_Port: { sets: ['addresses', 'port_security'] },
  Logical_Router: table(
    'name enabled options external_ids',
    'ports static_routes policies nat load_balancer load_balancer_group',
  ),
  Logical_Router_Port: table('name mac enabled peer ha_chassis_group', 'networks gateway_chassis'),
  Gateway_Chassis: table('chassis_name priority'),
  HA_Chassis_Group: table('name', 'ha_chassis'),
  HA_Chassis: table('chassis_name priority'),
  Logical_Router_Static_Route: table('ip_prefix nexthop output_port policy route_table'),
  Logical_Router_Policy: table('priority match action nexthop', 'nexthops'),
  NAT: table('type logical_ip external_ip logical_port'),
  ACL: {},
  Port_Group: table('name', 'ports acls'),
  Address_Set: table('name', 'addresses'),
  Load_Balancer: table('name protocol vips external_ids'),
  Load_Balancer_Group: table('name', 'load_balancer'),
};

/** The monitored tables of OVN_Southbound (ovn-sb(5)). */
export const southboundTables: TableRequests = {
  SB_Global: table('nb_cfg options'),
  Chassis: table('name hostname other_config', 'encaps'),
  Chassis_Private: table('name nb_cfg'),
  Datapath_Binding: table('external_ids'),
  Encap: table('type ip chassis_name'),
  Port_Binding: table('logical_port chassis type up'),
};
