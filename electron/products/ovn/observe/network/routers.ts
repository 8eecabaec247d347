import { compareNames } from '../../../../../shared/text/name-order.ts';
import type { LogicalRouter, Route, RouterPort } from '../../../../../shared/network/network.ts';
import {
  readBooleanColumn,
  readIntegerColumn,
  readMapColumn,
  readStringsColumn,
  readStringColumn,
  type OvsdbRow,
  type OvsdbTables,
} from '../../../../../shared/ovsdb/rows.ts';
import { getSubnet } from '../../../../lib/ip.ts';
import { readRowAlias } from './aliases.ts';
import type { SouthboundIndex } from './southbound-index.ts';
import { sortRowsByName, sortRowsByPriority, listLoadBalancerIds, resolveReferences } from './rows.ts';

/** Converts the Northbound's logical routers, with their ports, routes, policies and NAT rules, sorted by name. */
export function readRouters(northbound: OvsdbTables, southboundIndex: SouthboundIndex): readonly LogicalRouter[] {
  return sortRowsByName(
    [...northbound.getTable('Logical_Router')].map(([id, row]): LogicalRouter => {
      const readReferencedRows = (table: string, column: string) => resolveReferences(northbound, table, row[column]);
      const ports = sortRowsByName(
        readReferencedRows('Logical_Router_Port', 'ports').map((port) => readPort(port, northbound, southboundIndex)),
      );
      const pinnedChassis = readMapColumn(row['options']).get('chassis');
      const staticRoutes = readReferencedRows('Logical_Router_Static_Route', 'static_routes').map(readStaticRoute);
      const policies = readReferencedRows('Logical_Router_Policy', 'policies').map(([uuid, policy]) => ({
        id: uuid,
        priority: readIntegerColumn(policy['priority']),
        match: readStringColumn(policy['match']),
        action: readStringColumn(policy['action']),
        nextHops: [...readStringsColumn(policy['nexthop']), ...readStringsColumn(policy['nexthops'])],
      }));
      const natRules = readReferencedRows('NAT', 'nat').map(([uuid, rule]) => ({
        id: uuid,
        type: readStringColumn(rule['type']),
        logicalIp: readStringColumn(rule['logical_ip']),
        externalIp: readStringColumn(rule['external_ip']),
        logicalPort: readStringColumn(rule['logical_port']) || null,
      }));
      return {
        id,
        name: readStringColumn(row['name']),
        ...readRowAlias('Logical_Router', row),
        enabled: readBooleanColumn(row['enabled']) !== false,
        pinnedTo: pinnedChassis === undefined ? null : southboundIndex.locateChassis(pinnedChassis),
        ports,
        routes: [
          ...ports.flatMap(listConnectedRoutes),
          ...staticRoutes.toSorted((a, b) => compareNames(a.prefix, b.prefix)),
        ],
        policies: sortRowsByPriority(policies),
        nat: natRules.toSorted((a, b) => compareNames(`${a.type} ${a.logicalIp}`, `${b.type} ${b.logicalIp}`)),
        loadBalancers: listLoadBalancerIds(northbound, row),
      };
    }),
  );
}

/** Converts a router port. Its `gateways` are the chassis on which it can be active, highest priority first. */
function readPort(
  [id, row]: readonly [string, OvsdbRow],
  northbound: OvsdbTables,
  southboundIndex: SouthboundIndex,
): RouterPort {
  const name = readStringColumn(row['name']);
  // If a port has an HA chassis group, ovn-northd ignores its `gateway_chassis`.
  const [group] = resolveReferences(northbound, 'HA_Chassis_Group', row['ha_chassis_group']);
  const [, groupRow] = group ?? [];
  const gatewayRows =
    groupRow === undefined
      ? resolveReferences(northbound, 'Gateway_Chassis', row['gateway_chassis'])
      : resolveReferences(northbound, 'HA_Chassis', groupRow['ha_chassis']);
  return {
    id,
    name,
    enabled: readBooleanColumn(row['enabled']) !== false,
    mac: readStringColumn(row['mac']),
    networks: readStringsColumn(row['networks']),
    peer: readStringColumn(row['peer']) || null,
    gateways: gatewayRows
      .map(([, gatewayRow]) =>
        southboundIndex.describeGatewayChassis(
          readStringColumn(gatewayRow['chassis_name']),
          readIntegerColumn(gatewayRow['priority']),
        ),
      )
      .toSorted((a, b) => b.priority - a.priority || compareNames(a.chassis, b.chassis)),
    // The gateway is active on the chassis to which its chassis-redirect port `cr-NAME` is bound.
    activeOn: southboundIndex.findBinding(`cr-${name}`)?.location ?? null,
  };
}

/** Returns the implicit routes of a router port: one to each subnet in which the port has an address. */
function listConnectedRoutes({ id, name, networks }: RouterPort): readonly Route[] {
  const subnets = networks.map(getSubnet).filter((subnet) => subnet !== null);
  return subnets.map((prefix) => ({
    id,
    kind: 'connected',
    prefix,
    nextHop: null,
    port: name,
    bySource: false,
    table: '',
  }));
}

function readStaticRoute([id, row]: readonly [string, OvsdbRow]): Route {
  return {
    id,
    kind: 'static',
    prefix: readStringColumn(row['ip_prefix']),
    nextHop: readStringColumn(row['nexthop']) || null,
    port: readStringColumn(row['output_port']) || null,
    bySource: readStringColumn(row['policy']) === 'src-ip',
    table: readStringColumn(row['route_table']),
  };
}
