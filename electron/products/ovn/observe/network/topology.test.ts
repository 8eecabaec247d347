import { expect, test } from 'vitest';
import { OvsdbTables } from '../../../../../shared/ovsdb/rows.ts';
import { readMicroovnMembers } from '../../microovn/observe/members-watch.ts';
import { SouthboundIndex } from './southbound-index.ts';
import { buildLogicalOutline } from './topology.ts';

const observed = { source: 'test', observedAt: 1, answers: true };
const tables = (contents: Record<string, Record<string, object>>): OvsdbTables => {
  const result = new OvsdbTables();
  for (const [table, rows] of Object.entries(contents))
    for (const [id, initial] of Object.entries(rows))
      result.apply({ [table]: { [id]: { initial: initial as Record<string, string> } } });
  return result;
};

test('logicalOutline binds ports to the nodes of their chassis', () => {
  const northbound = tables({
    Logical_Switch: {
      s: {
        name: 'demo',
        ports: [
          'set',
          [
            ['uuid', 'p1'],
            ['uuid', 'p2'],
          ],
        ],
      },
    },
    Logical_Switch_Port: {
      p1: { name: 'vm1', addresses: '02:00:00:00:00:01 10.0.0.1', up: true },
      p2: {
        name: 'to-router',
        type: 'router',
        addresses: 'router',
        options: ['map', [['router-port', 'r0-demo']]],
      },
    },
    Logical_Router: { r: { name: 'r0', ports: ['uuid', 'q'] } },
    Logical_Router_Port: { q: { name: 'r0-demo', mac: '02:00:00:00:01:01', networks: '10.0.0.254/24' } },
  });
  const southbound = tables({
    Chassis: { c: { name: 'chassis-1', hostname: 'node-1', encaps: ['uuid', 'e'] } },
    Encap: { e: { type: 'geneve', ip: '172.28.32.11', chassis_name: 'chassis-1' } },
    Port_Binding: { b: { logical_port: 'vm1', chassis: ['uuid', 'c'], up: true } },
  });
  const nodeOf = ({ hostname }: { hostname: string }) => (hostname === 'node-1' ? 'node-1' : null);
  const outline = (runs: boolean) =>
    buildLogicalOutline(
      northbound,
      new SouthboundIndex(southbound, {
        findNodeOfChassis: nodeOf,
        isNodeRunning: () => runs,
        getBfdState: () => null,
      }),
    );
  expect(outline(false).ports.find(({ name }) => name === 'vm1')).toMatchObject({ node: 'node-1', up: false });
  expect(outline(true)).toEqual({
    switches: [{ name: 'demo', ports: 2 }],
    routers: [{ name: 'r0', ports: 1 }],
    ports: [
      {
        name: 'r0-demo',
        parent: 'r0',
        type: '',
        addresses: ['02:00:00:00:01:01', '10.0.0.254/24'],
        node: null,
        up: null,
      },
      {
        name: 'to-router',
        parent: 'demo',
        type: 'router',
        addresses: ['router'],
        peer: 'r0-demo',
        node: null,
        up: null,
      },
      { name: 'vm1', parent: 'demo', type: '', addresses: ['02:00:00:00:00:01 10.0.0.1'], node: 'node-1', up: true },
    ],
    chassis: [{ name: 'chassis-1', hostname: 'node-1', encapType: 'geneve', encapIp: '172.28.32.11' }],
  });
});

test('readMembers returns roles and statuses as the product prints them', () => {
  const member = tables({
    Member: {
      m: { name: 'node-1', address: '172.28.31.11:6686', role: 'stand-by', services: ['set', ['switch', 'central']] },
    },
  });
  expect(readMicroovnMembers(member, observed, (name) => (name === 'node-1' ? 'ONLINE' : null))).toEqual([
    {
      member: { ...observed, name: 'node-1', address: '172.28.31.11:6686', role: 'stand-by', status: 'ONLINE' },
      services: ['central', 'switch'],
    },
  ]);
});
