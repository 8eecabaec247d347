import { randomUUID } from 'node:crypto';
import { OvsdbContents } from '../../electron/products/ovn/data/contents.ts';
import type { OvsdbSchema } from '../../electron/products/ovn/data/schema.ts';
import type { OvsdbRow } from '../../shared/ovsdb/rows.ts';
import type { Json } from '../../shared/ovsdb/session.ts';

type Insert = (table: string, row: OvsdbRow) => Json;

const set = (elements: readonly Json[]): Json => ['set', [...elements]];
const map = (values: Readonly<Record<string, string>>): Json => ['map', Object.entries(values)];
const named = (kind: string, name: string) => map({ [`neutron:${kind}_name`]: name });
const macOf = (address: string) =>
  ['fa', '16', ...address.split('.').map((byte) => Number(byte).toString(16).padStart(2, '0'))].join(':');

/**
 * A Northbound file as Neutron would fill it. Each project has 60 ports: a router with a gateway, three networks with a
 * security group each, trunks, three floating addresses and five load balancers. In the first, `p0-web-0` may reach
 * port 5432 of `p0-db-0`.
 */
export function cloudFile(schema: OvsdbSchema, ports: number): string {
  const contents = new OvsdbContents(schema);
  const insert: Insert = (table, row) => {
    const uuid = randomUUID();
    contents.rows(table).set(uuid, row);
    return ['uuid', uuid];
  };
  const projects = Array.from({ length: ports / 60 }, (_, number) => project(insert, number));
  const localnet = { name: 'provnet', type: 'localnet', addresses: 'unknown', options: map({ network_name: 'phys' }) };
  insert('NB_Global', {});
  insert('Logical_Switch', {
    name: `neutron-${randomUUID()}`,
    external_ids: named('network', 'public'),
    ports: set([insert('Logical_Switch_Port', localnet), ...projects.map(({ uplink }) => uplink)]),
  });
  const machines = projects.flatMap((one) => one.machines);
  group(insert, 'neutron_pg_drop', machines, { priority: 1001, action: 'drop' }, ['ip']);
  return contents.toFile();
}

function group(
  insert: Insert,
  name: string,
  ports: readonly Json[],
  rule: OvsdbRow,
  incoming: readonly string[],
): void {
  const acls = [
    { direction: 'from-lport', match: `inport == @${name} && ip` },
    ...incoming.map((match) => ({ direction: 'to-lport', match: `outport == @${name} && ${match}` })),
  ];
  insert('Port_Group', { name, ports: set(ports), acls: set(acls.map((acl) => insert('ACL', { ...rule, ...acl }))) });
}

function project(insert: Insert, number: number): { readonly uplink: Json; readonly machines: readonly Json[] } {
  const routerPorts: Json[] = [];
  const attach = (address: string, length: number, more: OvsdbRow = {}) => {
    const name = randomUUID();
    const own = { name: `lrp-${name}`, mac: macOf(address), networks: `${address}/${length}`, ...more };
    routerPorts.push(insert('Logical_Router_Port', own));
    const options = map({ 'router-port': own.name });
    return insert('Logical_Switch_Port', { name, type: 'router', addresses: 'router', options });
  };
  const outside = (host: number) => `198.18.${number + 1}.${host}`;
  const inside = (network: number, host: number) => `10.${number}.${network}.${host}`;
  const balancers = [0, 1, 2, 3, 4].map((n) => {
    const backends = [10, 11, 12].map((host) => `${inside(2, host + 3 * n)}:8080`).join();
    const vips = map({ [`${inside(2, 240 + n)}:80`]: backends });
    return insert('Load_Balancer', { name: randomUUID(), protocol: 'tcp', vips });
  });
  const trunk = randomUUID();
  const networks = [
    { kind: 'web', count: 12, allows: ['icmp4', 'tcp.dst == 22', 'tcp.dst == 443'] },
    { kind: 'db', count: 4, allows: [`ip4.src == $pg_${number}_web_ip4 && tcp.dst == 5432`] },
    { kind: 'pod', count: 40, allows: [`ip4.src == $pg_${number}_pod_ip4`, 'tcp.dst == 8080'] },
  ];
  const machines = networks.flatMap(({ kind, count, allows }, network) => {
    const ports = Array.from({ length: count }, (_, n) => {
      const addresses = `${macOf(inside(network, 10 + n))} ${inside(network, 10 + n)}`;
      return insert('Logical_Switch_Port', {
        name: kind === 'web' && n === 1 ? trunk : randomUUID(),
        addresses,
        port_security: addresses,
        options: map({ 'requested-chassis': `compute-${n}.cloud.example` }),
        external_ids: named('port', `p${number}-${kind}-${n}`),
        ...(kind === 'pod' ? { parent_name: trunk, tag_request: 100 + n, tag: 100 + n } : {}),
      });
    });
    insert('Logical_Switch', {
      name: `neutron-${randomUUID()}`,
      external_ids: named('network', `p${number}-${kind}`),
      ports: set([attach(inside(network, 1), 24), ...ports]),
      load_balancer: set(balancers),
    });
    group(insert, `pg_${number}_${kind}`, ports, { priority: 1002, action: 'allow-related' }, allows);
    return ports;
  });
  const gateways = [1, 2, 3].map((priority) =>
    insert('Gateway_Chassis', { name: randomUUID(), chassis_name: `gateway-${priority}`, priority }),
  );
  const uplink = attach(outside(1), 15, { gateway_chassis: set(gateways) });
  const nat = [0, 1, 2].flatMap((n) => [
    insert('NAT', { type: 'snat', external_ip: outside(1), logical_ip: `${inside(n, 0)}/24` }),
    insert('NAT', { type: 'dnat_and_snat', external_ip: outside(10 + n), logical_ip: inside(0, 10 + n) }),
  ]);
  insert('Logical_Router', {
    name: `neutron-${randomUUID()}`,
    external_ids: named('router', `p${number}-router`),
    ports: set(routerPorts),
    nat: set(nat),
    load_balancer: set(balancers),
    static_routes: insert('Logical_Router_Static_Route', { ip_prefix: '0.0.0.0/0', nexthop: '198.18.0.1' }),
  });
  return { uplink, machines };
}
