import { compareNames } from '../../../../../shared/text/name-order.ts';
import type { LogicalNetwork, NetworkSource } from '../../../../../shared/network/network.ts';
import { integer, references, stringMap, strings, text, type Tables } from '../../../../../shared/ovsdb/rows.ts';
import { aliasOf } from './aliases.ts';
import type { NetworkPlaces } from './places.ts';
import { readRouters } from './routers.ts';
import { byName, byPriority, referred } from './rows.ts';
import { readSwitches } from './switches.ts';

/**
 * Converts the monitored tables of the Northbound into the logical network that Quorate shows: switches, routers, port
 * groups, address sets, ACLs and load balancers.
 * @param southboundIndex says on which chassis each port is bound
 */
export function readNetwork(
  tables: Tables,
  southboundIndex: NetworkPlaces,
  sources: { readonly northbound: NetworkSource; readonly southbound: NetworkSource },
): LogicalNetwork {
  const rows = (table: string) => [...tables.table(table)].map(([id, row]) => ({ id, name: text(row['name']), row }));
  const routers = readRouters(tables, southboundIndex);
  const acls = byPriority(
    rows('ACL').map(({ id, name, row }) => ({
      id,
      name,
      direction: text(row['direction']),
      priority: integer(row['priority']),
      tier: integer(row['tier']),
      afterLb:
        text(row['direction']) === 'from-lport' &&
        stringMap(row['options']).get('apply-after-lb')?.toLowerCase() === 'true',
      match: text(row['match']),
      action: text(row['action']),
    })),
  );
  return {
    switches: readSwitches(tables, {
      places: southboundIndex,
      southboundAnswers: sources.southbound.answers,
      routers,
      acls,
    }),
    routers,
    portGroups: byName(
      rows('Port_Group').map(({ id, name, row }) => ({
        id,
        name,
        ports: referred(tables, 'Logical_Switch_Port', row['ports'])
          .map(([, port]) => text(port['name']))
          .toSorted(compareNames),
        acls: references(row['acls']).toSorted(),
      })),
    ),
    addressSets: byName(
      rows('Address_Set').map(({ id, name, row }) => ({ id, name, addresses: strings(row['addresses']) })),
    ),
    acls,
    loadBalancers: byName(
      rows('Load_Balancer').map(({ id, name, row }) => ({
        id,
        name,
        ...aliasOf('Load_Balancer', row),
        protocol: text(row['protocol']) || 'tcp',
        vips: [...stringMap(row['vips'])]
          .map(([vip, backends]) => ({ vip, backends: backends.split(/[\s,]+/).filter((one) => one !== '') }))
          .toSorted((a, b) => compareNames(a.vip, b.vip)),
      })),
    ),
    ...sources,
  };
}
