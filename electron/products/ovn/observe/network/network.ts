import { compareNames } from '../../../../../shared/text/name-order.ts';
import type { LogicalNetwork, NetworkSource } from '../../../../../shared/network/network.ts';
import {
  readIntegerColumn,
  readUuidColumn,
  readMapColumn,
  readStringsColumn,
  readStringColumn,
  type OvsdbTables,
} from '../../../../../shared/ovsdb/rows.ts';
import { readRowAlias } from './aliases.ts';
import type { SouthboundIndex } from './southbound-index.ts';
import { readRouters } from './routers.ts';
import { sortRowsByName, sortRowsByPriority, resolveReferences } from './rows.ts';
import { readSwitches } from './switches.ts';

/**
 * Converts the monitored tables of the Northbound into the logical network that Quorate shows: switches, routers, port
 * groups, address sets, ACLs and load balancers.
 * @param southboundIndex says on which chassis each port is bound
 */
export function readNetwork(
  tables: OvsdbTables,
  southboundIndex: SouthboundIndex,
  sources: { readonly northbound: NetworkSource; readonly southbound: NetworkSource },
): LogicalNetwork {
  const rows = (table: string) =>
    [...tables.getTable(table)].map(([id, row]) => ({ id, name: readStringColumn(row['name']), row }));
  const routers = readRouters(tables, southboundIndex);
  const acls = sortRowsByPriority(
    rows('ACL').map(({ id, name, row }) => ({
      id,
      name,
      direction: readStringColumn(row['direction']),
      priority: readIntegerColumn(row['priority']),
      tier: readIntegerColumn(row['tier']),
      // Whether the ACL is applied after load balancing, which only an ingress (`from-lport`) ACL can ask for.
      afterLb:
        readStringColumn(row['direction']) === 'from-lport' &&
        readMapColumn(row['options']).get('apply-after-lb')?.toLowerCase() === 'true',
      match: readStringColumn(row['match']),
      action: readStringColumn(row['action']),
    })),
  );
  return {
    switches: readSwitches(tables, {
      southboundIndex,
      southboundAnswers: sources.southbound.answers,
      routers,
      acls,
    }),
    routers,
    portGroups: sortRowsByName(
      rows('Port_Group').map(({ id, name, row }) => ({
        id,
        name,
        ports: resolveReferences(tables, 'Logical_Switch_Port', row['ports'])
          .map(([, port]) => readStringColumn(port['name']))
          .toSorted(compareNames),
        acls: readUuidColumn(row['acls']).toSorted(),
      })),
    ),
    addressSets: sortRowsByName(
      rows('Address_Set').map(({ id, name, row }) => ({ id, name, addresses: readStringsColumn(row['addresses']) })),
    ),
    acls,
    loadBalancers: sortRowsByName(
      rows('Load_Balancer').map(({ id, name, row }) => ({
        id,
        name,
        ...readRowAlias('Load_Balancer', row),
        protocol: readStringColumn(row['protocol']) || 'tcp',
        vips: [...readMapColumn(row['vips'])]
          .map(([vip, backends]) => ({ vip, backends: backends.split(/[\s,]+/).filter((one) => one !== '') }))
          .toSorted((a, b) => compareNames(a.vip, b.vip)),
      })),
    ),
    ...sources,
  };
}
