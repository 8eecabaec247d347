import { compareNames } from '../../../../../shared/text/name-order.ts';
import type { LogicalPortView, LogicalView } from '../../../../../shared/model/logical-view.ts';
import { flag, references, stringMap, strings, text, type Row, type Tables } from '../../../../../shared/ovsdb/rows.ts';
import { aliasOf } from './aliases.ts';
import type { NetworkPlaces } from './places.ts';
import { referred } from './rows.ts';

/**
 * Builds the summary of the logical network that is part of a lab's view: switches, routers, ports and chassis, each
 * sorted by name.
 */
export function logicalOutline(northbound: Tables, southboundIndex: NetworkPlaces): Omit<LogicalView, 'nb' | 'sb'> {
  const switches = [...northbound.table('Logical_Switch').values()];
  const routers = [...northbound.table('Logical_Router').values()];
  const ports = [
    ...switches.flatMap((parent) => listPorts(parent, northbound, 'Logical_Switch_Port', southboundIndex)),
    ...routers.flatMap((parent) => listPorts(parent, northbound, 'Logical_Router_Port', southboundIndex)),
  ];
  return {
    switches: byName(switches.map((row) => ({ ...summariseParent(row), ...aliasOf('Logical_Switch', row) }))),
    routers: byName(routers.map((row) => ({ ...summariseParent(row), ...aliasOf('Logical_Router', row) }))),
    ports: byName(ports),
    chassis: byName(southboundIndex.chassis),
  };
}

function summariseParent(row: Row): { name: string; ports: number } {
  return { name: text(row['name']), ports: references(row['ports']).length };
}

function listPorts(
  parent: Row,
  northbound: Tables,
  table: 'Logical_Switch_Port' | 'Logical_Router_Port',
  southboundIndex: NetworkPlaces,
): readonly LogicalPortView[] {
  return referred(northbound, table, parent['ports']).map(([, row]) => {
    const name = text(row['name']);
    const { place = null, up: isBoundUp = null } = southboundIndex.binding(name) ?? {};
    const isSwitchPort = table === 'Logical_Switch_Port';
    const node = place?.node ?? null;
    // Both databases still report a port as `up` after its node has died, so the node's state takes precedence.
    const up = node !== null && place?.runs === false ? false : isSwitchPort ? flag(row['up']) : isBoundUp;
    const addresses = isSwitchPort ? strings(row['addresses']) : [text(row['mac']), ...strings(row['networks'])];
    const type = isSwitchPort ? text(row['type']) : '';
    const peer = type === 'router' ? stringMap(row['options']).get('router-port') : undefined;
    const dynamic = text(row['dynamic_addresses']);
    const [requestedChassis, childOf] = [stringMap(row['options']).get('requested-chassis'), text(row['parent_name'])];
    const interfaceVersion = stringMap(row['options']).get('iface-id-ver');
    const optional = {
      ...(isSwitchPort && aliasOf(table, row)),
      ...(dynamic !== '' && { dynamic }),
      ...(peer !== undefined && { peer }),
      ...(requestedChassis !== undefined && { asksFor: requestedChassis }),
      ...(interfaceVersion !== undefined && { interfaceVersion }),
      ...(childOf !== '' && { childOf }),
    };
    return { name, parent: text(parent['name']), type, addresses, ...optional, node, up };
  });
}

function byName<T extends { readonly name: string }>(items: readonly T[]): readonly T[] {
  return items.toSorted((a, b) => compareNames(a.name, b.name));
}
