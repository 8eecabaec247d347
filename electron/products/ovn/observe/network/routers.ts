import { compareNames } from '../../../../../shared/text/name-order.ts';
import type { LogicalRouter, Route, RouterPort } from '../../../../../shared/network/network.ts';
import { flag, integer, stringMap, strings, text, type Row, type Tables } from '../../../../../shared/ovsdb/rows.ts';
import { subnetOf } from '../../../../lib/ip.ts';
import { aliasOf } from './aliases.ts';
import type { NetworkPlaces } from './places.ts';
import { byName, byPriority, loadBalancersOf, referred } from './rows.ts';

/** Converts the Northbound's logical routers, with their ports, routes, policies and NAT rules, sorted by name. */
export function readRouters(northbound: Tables, southboundIndex: NetworkPlaces): readonly LogicalRouter[] {
  return byName(
    [...northbound.table('Logical_Router')].map(([id, row]): LogicalRouter => {
      const rows = (table: string, column: string) => referred(northbound, table, row[column]);
      const ports = byName(
        rows('Logical_Router_Port', 'ports').map((port) => readPort(port, northbound, southboundIndex)),
      );
      const chassis = stringMap(row['options']).get('chassis');
      const routes = rows('Logical_Router_Static_Route', 'static_routes').map(readRoute);
      const policies = rows('Logical_Router_Policy', 'policies').map(([uuid, policy]) => ({
        id: uuid,
        priority: integer(policy['priority']),
        match: text(policy['match']),
        action: text(policy['action']),
        nextHops: [...strings(policy['nexthop']), ...strings(policy['nexthops'])],
      }));
      const nat = rows('NAT', 'nat').map(([uuid, rule]) => ({
        id: uuid,
        type: text(rule['type']),
        logicalIp: text(rule['logical_ip']),
        externalIp: text(rule['external_ip']),
        logicalPort: text(rule['logical_port']) || null,
      }));
      return {
        id,
        name: text(row['name']),
        ...aliasOf('Logical_Router', row),
        enabled: flag(row['enabled']) !== false,
        pinnedTo: chassis === undefined ? null : southboundIndex.named(chassis),
        ports,
        routes: [...ports.flatMap(connectedRoutes), ...routes.toSorted((a, b) => compareNames(a.prefix, b.prefix))],
        policies: byPriority(policies),
        nat: nat.toSorted((a, b) => compareNames(`${a.type} ${a.logicalIp}`, `${b.type} ${b.logicalIp}`)),
        loadBalancers: loadBalancersOf(northbound, row),
      };
    }),
  );
}

function readPort([id, row]: readonly [string, Row], northbound: Tables, southboundIndex: NetworkPlaces): RouterPort {
  const name = text(row['name']);
  // If a port has an HA chassis group, ovn-northd ignores its `gateway_chassis`.
  const [group] = referred(northbound, 'HA_Chassis_Group', row['ha_chassis_group']);
  const chassis =
    group === undefined
      ? referred(northbound, 'Gateway_Chassis', row['gateway_chassis'])
      : referred(northbound, 'HA_Chassis', group[1]['ha_chassis']);
  return {
    id,
    name,
    enabled: flag(row['enabled']) !== false,
    mac: text(row['mac']),
    networks: strings(row['networks']),
    peer: text(row['peer']) || null,
    gateways: chassis
      .map(([, one]) => southboundIndex.gateway(text(one['chassis_name']), integer(one['priority'])))
      .toSorted((a, b) => b.priority - a.priority || compareNames(a.chassis, b.chassis)),
    activeOn: southboundIndex.binding(`cr-${name}`)?.place ?? null,
  };
}

function connectedRoutes({ id, name, networks }: RouterPort): readonly Route[] {
  const subnets = networks.map(subnetOf).filter((subnet) => subnet !== null);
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

function readRoute([id, row]: readonly [string, Row]): Route {
  return {
    id,
    kind: 'static',
    prefix: text(row['ip_prefix']),
    nextHop: text(row['nexthop']) || null,
    port: text(row['output_port']) || null,
    bySource: text(row['policy']) === 'src-ip',
    table: text(row['route_table']),
  };
}
