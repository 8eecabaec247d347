import { expect, it } from 'vitest';
import type { LogicalPortView, LogicalView } from '../../../../shared/model/logical-view.ts';
import { arrangeNodes } from '../arrange/arrange.ts';
import { findFirstIpv4, buildPortPills, summariseLogicalNetwork } from './logical.ts';

const seen = { source: 'test', observedAt: 1, answers: true };
const port = (name: string, node: string | null, parent = 'ls0'): LogicalPortView => ({
  name,
  parent,
  type: '',
  addresses: ['00:00:00:00:00:01 10.0.0.1'],
  node,
  up: node !== null,
});
const named = (...names: string[]) => names.map((name) => ({ name, ports: 0 }));
const logical: LogicalView = {
  switches: named('a', 'b', 'c', 'ls0'),
  routers: named('', 'lr0'),
  ports: [port('vm1', 'node-1'), port('vm2', 'node-3'), port('vm3', null), port('web', 'node-3', 'c')],
  chassis: [],
  nb: seen,
  sb: seen,
};
const layout = arrangeNodes({ nodes: ['node-1', 'node-2', 'node-3'], hasPorts: true }, { width: 1096, height: 430 });
const getX = (node: string) => layout.positions.get(node)?.x ?? NaN;
const pills = (of: LogicalView, dead = '') =>
  buildPortPills({ layout, positions: layout.positions }, of, (node) => node !== dead).map(
    ({ name, detail, centre, isDown }) => [name, detail, centre.x, isDown],
  );

it('draws the bound ports of all switches at their node', () => {
  expect(pills(logical)).toEqual([
    ['vm1', '10.0.0.1', getX('node-1'), false],
    ['vm2', '10.0.0.1', getX('node-3') - 72, false],
    ['web', '10.0.0.1', getX('node-3') + 72, false],
  ]);
});

it('a port on a dead node is down, although OVN calls it up', () => {
  const many = { ...logical, ports: [...logical.ports, port('db', 'node-3')] };
  expect(pills(many, 'node-1')[0]).toEqual(['vm1', 'down', getX('node-1'), true]);
  expect(pills(many, 'node-3')[1]).toEqual(['3 ports', '3 down', getX('node-3'), true]);
});

it('counts all switches and routers, and names as many as fit', () => {
  expect([80, 40, 10].map((room) => summariseLogicalNetwork(logical, room))).toEqual([
    '4 switches: a, b, c, ls0 · 2 routers: lr0, …',
    '4 switches: a, b, … · 2 routers: lr0, …',
    '4 switches · 2 routers',
  ]);
  expect(summariseLogicalNetwork({ ...logical, switches: [], routers: [] }, 80)).toBe('');
});

it('finds the IP address among the addresses of an OVN port', () => {
  expect(findFirstIpv4(['00:00:00:00:00:01 10.0.0.1/24'])).toBe('10.0.0.1');
  expect(findFirstIpv4(['dynamic'])).toBe('');
});

it("uses the owners' names, which two ports can share", () => {
  const ports = ['p1', 'p2'].map((name) => ({ ...port(name, 'node-1'), alias: 'web' }));
  const cloud = { ...logical, switches: [{ name: 'neutron-1', alias: 'front', ports: 2 }], routers: [], ports };
  expect(summariseLogicalNetwork(cloud, 80)).toBe('1 switch: front');
  const drawn = buildPortPills({ layout, positions: layout.positions }, cloud, () => true);
  expect(drawn.map(({ name }) => name)).toEqual(['web', 'web']);
  expect(drawn[0]?.key).not.toBe(drawn[1]?.key);
});
