import { expect, test } from 'vitest';
import { listPortConnections } from '../../../../../shared/network/graph.ts';
import { OvsdbTables } from '../../../../../shared/ovsdb/rows.ts';
import { buildTraceHops } from '../../trace/hops.ts';
import { buildTraceProbe } from '../../trace/probe.ts';
import { parseOvnTrace } from '../../trace/trace-output.ts';
import { SouthboundIndex } from './southbound-index.ts';
import { readNetwork } from './network.ts';

function tables(contents: Record<string, Record<string, object>>): OvsdbTables {
  const result = new OvsdbTables();
  for (const [table, rows] of Object.entries(contents))
    for (const [id, initial] of Object.entries(rows))
      result.apply({ [table]: { [id]: { initial: initial as never } } });
  return result;
}
const refs = (...ids: string[]) => ['set', ids.map((id) => ['uuid', id])];
const map = (values: Record<string, string>) => ['map', Object.entries(values)];

const northbound = tables({
  Logical_Switch: {
    s: { name: 'web', ports: refs('a', 'b', 'c', 'd', 'p', 'q'), load_balancer_group: refs('g') },
    t: {},
  },
  Logical_Switch_Port: {
    a: { name: 'a', addresses: '02:00:00:00:00:0a 10.1.0.10' },
    b: { name: 'b', addresses: 'dynamic', dynamic_addresses: '02:00:00:00:00:0b 10.1.0.11' },
    c: { name: 'c', enabled: false },
    d: { name: 'd', addresses: '02:00:00:00:00:0d 10.1.0.13' },
    p: { name: 'web-edge', type: 'router', options: map({ 'router-port': 'edge-web' }) },
    q: { name: 'typo', type: 'router', options: map({ 'router-port': 'nowhere' }) },
  },
  Logical_Router: { r: { name: 'edge', ports: refs('rp') } },
  Logical_Router_Port: {
    rp: { name: 'edge-web', mac: '02:00:00:00:00:01', networks: '10.1.0.1/24', ha_chassis_group: refs('h') },
  },
  HA_Chassis_Group: { h: { ha_chassis: refs('h1', 'h2') } },
  HA_Chassis: { h1: { chassis_name: 'gone', priority: 5 }, h2: { chassis_name: 'node-2', priority: 9 } },
  Port_Group: { pg: { name: 'pg', ports: refs('a'), acls: refs('acl') } },
  ACL: { acl: { direction: 'to-lport', priority: 7, match: 'ip', action: 'drop' } },
  Load_Balancer_Group: { g: { load_balancer: refs('lb') } },
});
const southbound = tables({
  Chassis: { c1: { name: 'node-1' }, c2: { name: 'node-2' } },
  Port_Binding: {
    1: { logical_port: 'a', chassis: refs('c1'), up: true },
    2: { logical_port: 'b', chassis: refs('c2'), up: true },
  },
});

function network(dead = '', answers = true) {
  const places = new SouthboundIndex(southbound, {
    findNodeOfChassis: ({ name }) => name,
    isNodeRunning: (node) => node !== dead,
    getBfdState: () => 'up',
  });
  const source = { answers, node: 'node-1', socket: '' };
  return readNetwork(northbound, places, { northbound: source, southbound: source });
}

test('a switch has what it gets through groups, and its subnet from its router', () => {
  expect(network().switches[1]).toMatchObject({
    name: 'web',
    subnets: ['10.1.0.0/24'],
    acls: ['acl'],
    loadBalancers: ['lb'],
  });
  expect(listPortConnections(network()).map(({ a, b }) => `${a.port.name} ${b.port.name}`)).toEqual([
    'edge-web web-edge',
  ]);
  expect(network().routers[0]?.ports[0]?.gateways).toEqual([
    { chassis: 'node-2', node: 'node-2', runs: true, priority: 9, bfd: 'up' },
    { chassis: 'gone', node: null, runs: false, priority: 5, bfd: null },
  ]);
});

test('a port is only up while its node runs and the Southbound responds', () => {
  const states = (...given: Parameters<typeof network>) =>
    network(...given).switches[1]?.ports.map(({ state }) => state);
  expect(states()).toEqual(['up', 'up', 'disabled', 'unbound', null, null]);
  expect(states('node-2')).toEqual(['up', 'node-down', 'disabled', 'unbound', null, null]);
  expect(states('', false)).toEqual(['unknown', 'unknown', 'disabled', 'unknown', null, null]);
});

test('a trace ends at a tunnel that is down', () => {
  const output =
    'ingress(dp="1", inport="a")\negress(dp="1", inport="a", outport="b")\n    /* output to "b", type "" */';
  const probe = buildTraceProbe(network(), { from: 'a', to: '10.1.0.11', protocol: 'icmp' });
  const end = (state: 'up' | 'down') =>
    buildTraceHops(
      network(),
      [{ from: 'node-1', to: 'node-2', type: 'geneve', state }],
      probe,
      parseOvnTrace(output),
    ).at(-1);
  expect(end('up')).toMatchObject({ name: 'b', state: 'passed' });
  expect(end('down')).toMatchObject({ state: 'dropped', text: 'The tunnel between node-1 and node-2 is down' });
});

test.each([
  [{ from: 'x' }, 'No port has the name or address x.'],
  [{ source: '10.1' }, '"10.1" is no IP address.'],
  [{ from: 'edge-web' }, 'A trace starts at the port of a workload.'],
  [{ to: 'c' }, 'c has no IP address.'],
  [{ to: 'a' }, '10.1.0.10 is the address of a itself.'],
  [{ to: 'fd00::1' }, 'no addresses of the same IP version'],
  [{ protocol: 'tcp' as const }, 'TCP needs a port.'],
])('a trace refuses %j', (asked, message) => {
  expect(() => buildTraceProbe(network(), { from: 'a', to: 'b', protocol: 'icmp', ...asked })).toThrow(message);
});
