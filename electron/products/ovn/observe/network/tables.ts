import type { TableRequests } from '../ovsdb/monitors.ts';

/**
 * Builds the monitor request of a table. Both arguments are space-separated column names. The columns in
 * `setColumnNames` can hold several elements.
 */
const requestColumns = (columnNames: string, setColumnNames = '') => {
  const setColumns = setColumnNames.split(' ').filter((column) => column !== '');
  return { columns: [...columnNames.split(' '), ...setColumns], setColumns };
};

/**
 * The monitored tables of OVN_Northbound (ovn-nb(5)). Switch ports and ACLs list no `columns`, and so are requested
 * with all of them. Naming `peer` or `tier` would fail on OVN 23.03, which lacks those columns.
 */
export const northboundTables: TableRequests = {
  NB_Global: requestColumns('nb_cfg sb_cfg external_ids'),
  Logical_Switch: requestColumns('name other_config external_ids', 'ports acls load_balancer load_balancer_group'),
  Logical_Switch_Port: { setColumns: ['addresses', 'port_security'] },
  Logical_Router: requestColumns(
    'name enabled options external_ids',
    'ports static_routes policies nat load_balancer load_balancer_group',
  ),
  Logical_Router_Port: requestColumns('name mac enabled peer ha_chassis_group', 'networks gateway_chassis'),
  Gateway_Chassis: requestColumns('chassis_name priority'),
  HA_Chassis_Group: requestColumns('name', 'ha_chassis'),
  HA_Chassis: requestColumns('chassis_name priority'),
  Logical_Router_Static_Route: requestColumns('ip_prefix nexthop output_port policy route_table'),
  Logical_Router_Policy: requestColumns('priority match action nexthop', 'nexthops'),
  NAT: requestColumns('type logical_ip external_ip logical_port'),
  ACL: {},
  Port_Group: requestColumns('name', 'ports acls'),
  Address_Set: requestColumns('name', 'addresses'),
  Load_Balancer: requestColumns('name protocol vips external_ids'),
  Load_Balancer_Group: requestColumns('name', 'load_balancer'),
};

/** The monitored tables of OVN_Southbound (ovn-sb(5)). */
export const southboundTables: TableRequests = {
  SB_Global: requestColumns('nb_cfg options'),
  BFD: requestColumns('logical_port dst_ip status'),
  Service_Monitor: requestColumns('logical_port ip port status'),
  Chassis: requestColumns('name hostname other_config', 'encaps'),
  Chassis_Private: requestColumns('name nb_cfg'),
  Datapath_Binding: requestColumns('external_ids'),
  Encap: requestColumns('type ip chassis_name'),
  Port_Binding: requestColumns('logical_port chassis type up'),
};
