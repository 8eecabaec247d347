import { expect, it } from 'vitest';
import type { LogicalPortView, LogicalView } from '../../../../shared/model/logical-view.ts';
import { chooseWorkload, type WorkloadRequest } from './choose-workload.ts';
import { getWorkloadInterfaceName } from './workload.ts';

const observed = { source: 'test', observedAt: 1, answers: true };
const port = (name: string, parent: string, addresses: string, more: Partial<LogicalPortView> = {}) => ({
  name,
  parent,
  type: '',
  addresses: [addresses],
  node: null,
  up: null,
  ...more,
});
const logical: LogicalView = {
  switches: ['web', 'flat', 'empty', 'twin', 'twin', ''].map((name) => ({ name, ports: 0 })),
  routers: [],
  ports: [
    port('edge-web', 'edge', '10.1.0.1/22'),
    port('web-edge', 'web', 'router', { type: 'router', peer: 'edge-web' }),
    port('web-1', 'web', '02:00:00:00:00:02 10.1.0.2', { node: 'node-1' }),
    port('spare', 'web', '02:00:00:00:00:09 10.1.0.9'),
    port('auto', 'web', 'dynamic'),
    port('chosen', 'web', 'dynamic', { dynamic: '0a:00:00:00:00:03 10.1.0.3' }),
    port('vm1', 'flat', '02:00:00:00:00:01 10.0.0.1'),
  ],
  chassis: [],
  nb: observed,
  sb: observed,
};
const choose = (wish: Partial<WorkloadRequest>) =>
  chooseWorkload(logical, { node: 'node-2', switchName: 'web', name: '', address: '', ...wish }, false);

it.each([
  [{}, { name: 'web-2', address: '10.1.0.4/22', gateway: '10.1.0.1', mac: '02:42:0a:01:00:04', existingPort: null }],
  [{ address: '10.1.3.7' }, { address: '10.1.3.7/22', gateway: '10.1.0.1' }],
  [{ address: '10.1.9.7/16' }, { address: '10.1.9.7/16', gateway: null }],
  [{ address: '10.1.0.255' }, { address: '10.1.0.255/22' }],
  [{ address: '10.9.0.0/31' }, { address: '10.9.0.0/31' }],
  [{ name: 'chosen' }, { address: '10.1.0.3/22', mac: '0a:00:00:00:00:03', existingPort: { node: null } }],
  [{ name: 'spare' }, { address: '10.1.0.9/22', mac: '02:00:00:00:00:09', existingPort: { node: null } }],
  [{ switchName: 'flat' }, { name: 'flat-1', address: '10.0.0.2/24', gateway: null }],
])('completes %j', (wish, chosen) => expect(choose(wish)).toMatchObject(chosen));

it.each([
  [{ switchName: 'wbe' }, 'There is no switch "wbe".'],
  [{ switchName: 'twin' }, '2 switches have the name twin.'],
  [{ switchName: 'empty' }, 'Nothing on empty has an IPv4 address yet.'],
  [{ name: 'web-1' }, 'web-1 is already on node-1.'],
  [{ name: 'vm1' }, 'vm1 is a port of flat.'],
  [{ name: 'web-edge' }, 'web-edge is a port of the type router.'],
  [{ name: 'auto' }, 'auto has no MAC address'],
  [{ name: 'spare', address: '10.1.0.8' }, 'spare already has the address 10.1.0.9.'],
  [{ address: '10.1.0.1' }, '10.1.0.1 is in use on web.'],
  [{ address: '10.1.9.7' }, '10.1.9.7 is not in 10.1.0.0/22, so no router could reach it.'],
  [{ address: '10.1.3.255' }, '10.1.3.255 is the network or broadcast address of 10.1.0.0/22.'],
  [{ address: '10.1.0.0' }, '10.1.0.0 is the network or broadcast address'],
  [{ address: '10.1.7' }, '"10.1.7" is no IPv4 address.'],
])('refuses %j', (wish, message) => expect(() => choose(wish)).toThrow(message));

it('only suggests switches that can be chosen', () => {
  expect(() => choose({ switchName: 'wbe' })).toThrow(
    expect.objectContaining({ fix: 'Choose e.g. web, flat or empty.' }),
  );
});

it('gives an interface another name if Linux or the node cannot have that of the port', () => {
  const names = ['web-1', 'eth0', 'br-int', 'a b', '-x', 'sixteen-letters-'];
  expect(names.map(getWorkloadInterfaceName).map((name) => name.replace(/^tap-[\da-f]{10}$/, 'tap'))).toEqual([
    'web-1',
    'tap',
    'tap',
    'tap',
    'tap',
    'tap',
  ]);
});

it('finds a switch and a port by the names that their owner uses', () => {
  const cloud = {
    ...logical,
    switches: [{ name: 'neutron-1', alias: 'front', ports: 1 }],
    ports: [port('e3d1', 'neutron-1', '02:00:00:00:00:09 10.1.0.9', { alias: 'shop' })],
  };
  const wish = { node: 'node-2', switchName: 'front', name: 'shop', address: '' };
  expect(chooseWorkload(cloud, wish, false)).toMatchObject({ switchName: 'neutron-1', name: 'e3d1' });
});
