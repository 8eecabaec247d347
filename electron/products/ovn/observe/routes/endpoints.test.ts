import { expect, test } from 'vitest';
import { chooseServerEndpoint, formatEndpoint, listServerEndpoints, parseEndpoint } from './endpoints.ts';

test('lists the remotes that have a socket, and restricted connections last', () => {
  const row = (target: string, more = {}) => ({ uuid: '', target, readOnly: false, role: '', ...more });
  const listeners = {
    remotes: ['punix:/run/db.sock', 'db:OVN_Southbound,SB_Global,connections', 'ptcp:1:10.0.0.100', 'ptcp:2'],
    connections: [row('pssl:3', { readOnly: true }), row('pssl:4', { role: 'ovn-controller' }), row('ptcp:5:[::]')],
  };
  const sockets = [1, 3, 4, 5].map((port) => ({ address: '0.0.0.0', port, uid: 0, pid: 1 }));
  expect(listServerEndpoints(listeners, sockets, '10.0.0.1').map(formatEndpoint)).toEqual([
    'tcp:10.0.0.100:1',
    'tcp:10.0.0.1:5',
    'ssl:10.0.0.1:4',
    'ssl:10.0.0.1:3',
  ]);
});

// Each server is given as the ports that it serves, and those that its clients have.
test.each<[string, (readonly [number[], number[]])[], number]>([
  ['servers and clients have moved', [[[1, 9641], [9641]]], 9641],
  ['no client is known', [[[9641], []]], 9641],
  ['all clients are wrong', [[[9641], [6643]]], 9641],
  ['no server listens', [[[], [9641]]], 9641],
  ['nothing is known', [[[], []]], 6641],
  [
    'this server has moved alone',
    [
      [[1], [9641]],
      [[9641], [9641]],
    ],
    9641,
  ],
  [
    'the clients are only wrong about this server',
    [
      [[9641], [1]],
      [[9641], [9641]],
    ],
    9641,
  ],
  [
    'only the others listen',
    [
      [[], []],
      [[9641], []],
    ],
    9641,
  ],
])('chooses the endpoint of the first server if %s', (_, ports, expected) => {
  const routes = ports.map(([served, configured], index) => {
    const host = `10.0.0.${index + 1}`;
    const toEndpoint = (port: number) => parseEndpoint(`tcp:${host}:${port}`) ?? [];
    return { host, served: served.flatMap(toEndpoint), configured: configured.flatMap(toEndpoint) };
  });
  const chosen = routes.map((route) => chooseServerEndpoint(route, routes, { protocol: 'tcp', port: 6641 }));
  expect(chosen.map(formatEndpoint)[0]).toBe(`tcp:10.0.0.1:${expected}`);
});
