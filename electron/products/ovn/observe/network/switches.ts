import {
  withoutLength,
  type Acl,
  type LogicalRouter,
  type LogicalSwitch,
  type PortState,
  type SwitchPort,
} from '../../../../../shared/network/network.ts';
import {
  flag,
  integer,
  references,
  stringMap,
  strings,
  text,
  type Row,
  type Tables,
} from '../../../../../shared/ovsdb/rows.ts';
import { isAddress, subnetOf } from '../../../../lib/ip.ts';
import { aliasOf } from './aliases.ts';
import type { Binding, NetworkPlaces } from './places.ts';
import { byName, loadBalancersOf, referred } from './rows.ts';

/** The types of switch ports that are bound to a single chassis (ovn-nb(5), `Logical_Switch_Port`). */
const boundTypes: ReadonlySet<string> = new Set(['', 'virtual', 'external', 'l2gateway', 'vtep', 'remote']);

/** What is needed besides the Northbound's tables to convert its switches. */
export interface SwitchParts {
  readonly places: NetworkPlaces;
  readonly southboundAnswers: boolean;
  readonly routers: readonly LogicalRouter[];
  /** All ACLs, in the order in which each switch should list its own. */
  readonly acls: readonly Acl[];
}

/**
 * Converts the Northbound's logical switches, sorted by name. A switch's ACLs include those of its ports' groups. Its
 * subnets come from `other_config:subnet`, or else from the router ports connected to it.
 */
export function readSwitches(northbound: Tables, context: SwitchParts): readonly LogicalSwitch[] {
  const routerPorts = new Map(context.routers.flatMap(({ ports }) => ports.map((port) => [port.name, port])));
  const rank = new Map(context.acls.map(({ id }, index) => [id, index]));
  const groups = groupsByPort(northbound);
  return byName(
    [...northbound.table('Logical_Switch')].map(([id, row]): LogicalSwitch => {
      const ports = byName(
        referred(northbound, 'Logical_Switch_Port', row['ports']).map((one) => readPort(one, context)),
      );
      const configuredSubnet = stringMap(row['other_config']).get('subnet');
      const routed = ports.flatMap(({ peer }) => routerPorts.get(peer ?? '')?.networks ?? []);
      const withAcls = new Set([row, ...ports.flatMap((port) => groups.get(port.id) ?? [])]);
      const acls = new Set([...withAcls].flatMap((one) => references(one['acls'])));
      return {
        id,
        name: text(row['name']),
        ...aliasOf('Logical_Switch', row),
        subnets: [
          ...new Set(
            (configuredSubnet === undefined ? routed : [configuredSubnet]).flatMap((one) => subnetOf(one) ?? []),
          ),
        ],
        ports,
        acls: [...acls].toSorted((a, b) => (rank.get(a) ?? 0) - (rank.get(b) ?? 0)),
        loadBalancers: loadBalancersOf(northbound, row),
      };
    }),
  );
}

function groupsByPort(northbound: Tables): ReadonlyMap<string, readonly Row[]> {
  const groups = new Map<string, Row[]>();
  for (const group of northbound.table('Port_Group').values())
    for (const port of references(group['ports'])) groups.set(port, [...(groups.get(port) ?? []), group]);
  return groups;
}

function readPort([id, row]: readonly [string, Row], { places, southboundAnswers }: SwitchParts): SwitchPort {
  const [name, type, addresses] = [text(row['name']), text(row['type']), strings(row['addresses'])];
  const [options, parent] = [stringMap(row['options']), text(row['parent_name'])];
  const addressTokens = [...addresses, text(row['dynamic_addresses'])].flatMap((one) => one.split(/[\s,]+/));
  const binding = boundTypes.has(type) ? (places.binding(name) ?? { place: null, up: null }) : null;
  return {
    id,
    name,
    ...aliasOf('Logical_Switch_Port', row),
    type,
    addresses,
    mac: addressTokens.find((word) => /^([\da-f]{1,2}:){5}[\da-f]{1,2}$/i.test(word)) ?? null,
    ips: [...new Set(addressTokens.map(withoutLength).filter(isAddress))],
    portSecurity: strings(row['port_security']),
    options: Object.fromEntries(options),
    peer: (type === 'router' ? options.get('router-port') : type === 'switch' ? text(row['peer']) : null) || null,
    ...(parent === '' ? {} : { trunk: { parent, tag: integer(row['tag']) } }),
    ...(type === 'localnet' && { mappedOn: places.mapping(options.get('network_name') ?? '') }),
    boundTo: binding?.place ?? null,
    state: flag(row['enabled']) === false ? 'disabled' : binding && getPortState(binding, southboundAnswers),
  };
}

function getPortState({ place, up }: Binding, southboundAnswers: boolean): PortState {
  if (place !== null && place.node !== null && !place.runs) return 'node-down';
  if (!southboundAnswers) return 'unknown';
  if (place === null) return 'unbound';
  return up === true ? 'up' : 'down';
}
