import { compareNames } from '../../../../../shared/text/name-order.ts';
import type { LogicalPortView, LogicalView } from '../../../../../shared/model/logical-view.ts';
import {
  readBooleanColumn,
  readUuidColumn,
  readMapColumn,
  readStringsColumn,
  readStringColumn,
  type OvsdbRow,
  type OvsdbTables,
} from '../../../../../shared/ovsdb/rows.ts';
import { readRowAlias } from './aliases.ts';
import type { SouthboundIndex } from './southbound-index.ts';
import { resolveReferences } from './rows.ts';

/**
 * Builds the outline of the logical network for a lab's view: switches, routers, ports and chassis, each sorted by
 * name.
 */
export function buildLogicalOutline(
  northbound: OvsdbTables,
  southboundIndex: SouthboundIndex,
): Omit<LogicalView, 'nb' | 'sb'> {
  const switches = [...northbound.getTable('Logical_Switch').values()];
  const routers = [...northbound.getTable('Logical_Router').values()];
  const ports = [
    ...switches.flatMap((parent) => listPorts(parent, northbound, 'Logical_Switch_Port', southboundIndex)),
    ...routers.flatMap((parent) => listPorts(parent, northbound, 'Logical_Router_Port', southboundIndex)),
  ];
  return {
    switches: sortByName(
      switches.map((row) => ({ ...summariseSwitchOrRouter(row), ...readRowAlias('Logical_Switch', row) })),
    ),
    routers: sortByName(
      routers.map((row) => ({ ...summariseSwitchOrRouter(row), ...readRowAlias('Logical_Router', row) })),
    ),
    ports: sortByName(ports),
    chassis: sortByName(southboundIndex.chassis),
  };
}

/** Returns the name of a switch or router, and its number of ports. */
function summariseSwitchOrRouter(row: OvsdbRow): { name: string; ports: number } {
  return { name: readStringColumn(row['name']), ports: readUuidColumn(row['ports']).length };
}

/**
 * Lists the ports of a switch or router (`parent`), each with the node on which it is bound. The Northbound reports
 * whether a switch port is up. For a router port, only its binding in the Southbound does.
 */
function listPorts(
  parent: OvsdbRow,
  northbound: OvsdbTables,
  table: 'Logical_Switch_Port' | 'Logical_Router_Port',
  southboundIndex: SouthboundIndex,
): readonly LogicalPortView[] {
  return resolveReferences(northbound, table, parent['ports']).map(([, row]) => {
    const name = readStringColumn(row['name']);
    const { location: boundChassis = null, up: isBoundUp = null } = southboundIndex.findBinding(name) ?? {};
    const isSwitchPort = table === 'Logical_Switch_Port';
    const node = boundChassis?.node ?? null;
    // Both databases still report a port as `up` after its node has died, so the node's state takes precedence.
    const isNodeDown = node !== null && boundChassis?.runs === false;
    const reportedUp = isSwitchPort ? readBooleanColumn(row['up']) : isBoundUp;
    const up = isNodeDown ? false : reportedUp;
    const addresses = isSwitchPort
      ? readStringsColumn(row['addresses'])
      : [readStringColumn(row['mac']), ...readStringsColumn(row['networks'])];
    const type = isSwitchPort ? readStringColumn(row['type']) : '';
    const peerRouterPort = type === 'router' ? readMapColumn(row['options']).get('router-port') : undefined;
    const dynamicAddresses = readStringColumn(row['dynamic_addresses']);
    const requestedChassis = readMapColumn(row['options']).get('requested-chassis');
    const parentPortName = readStringColumn(row['parent_name']);
    const interfaceVersion = readMapColumn(row['options']).get('iface-id-ver');
    const optionalFields = {
      ...(isSwitchPort && readRowAlias(table, row)),
      ...(dynamicAddresses !== '' && { dynamic: dynamicAddresses }),
      ...(peerRouterPort !== undefined && { peer: peerRouterPort }),
      ...(requestedChassis !== undefined && { asksFor: requestedChassis }),
      ...(interfaceVersion !== undefined && { interfaceVersion }),
      ...(parentPortName !== '' && { childOf: parentPortName }),
    };
    return { name, parent: readStringColumn(parent['name']), type, addresses, ...optionalFields, node, up };
  });
}

function sortByName<T extends { readonly name: string }>(items: readonly T[]): readonly T[] {
  return items.toSorted((a, b) => compareNames(a.name, b.name));
}
