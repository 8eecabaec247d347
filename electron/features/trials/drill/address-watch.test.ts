import { expect, test } from 'vitest';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { watchAddress } from './address-watch.ts';
import { NetlinkAddressParser } from './netlink-addresses.ts';

/**
 * Captured in a node of `ovn-pacemaker` (Linux 5.10, amd64): 127.0.0.1, then 172.28.4.11 on the interface that
 * also gets the moving address.
 */
const loopback =
  '4c0000001400020001000000ff0a0000020880fe01000000080001007f000001080002007f000001070003006c6f0000080008008000000014000600ffffffffffffffffa3df3700a3df3700';
const node =
  '580000001400020001000000ff0a000002188000368e000008000100ac1c040b08000200ac1c040b08000400ac1c04ff090003006574683000000000080008008000000014000600ffffffffffffffffe1df3700e1df3700';
const done = '140000000300020001000000ff0a000000000000';
const bytes = (...hex: readonly string[]) => Buffer.from(hex.join(''), 'hex');
/** The message for the moving address, which ends in 100. Type 20: added, 21: removed. */
const moving = (type: '14' | '15') => bytes(node.replaceAll('ac1c040b', 'ac1c0464').replace(/^(.{8})14/, `$1${type}`));

test("reads the kernel's messages, even if they arrive in pieces", () => {
  const news = [
    { address: '127.0.0.1', isPresent: true },
    { address: '172.28.4.11', isPresent: true },
  ];
  expect(new NetlinkAddressParser().read(bytes(loopback, node, done))).toEqual(news);
  const messages = new NetlinkAddressParser();
  const cut = [...bytes(loopback, node, done)].flatMap((byte) => messages.read(Uint8Array.of(byte)));
  expect(cut).toEqual(news);
  expect(new NetlinkAddressParser().read(moving('15'))).toEqual([{ address: '172.28.4.100', isPresent: false }]);
});

test('reports an address on each node that did not have it before', () => {
  const listeners = new Map<string, (bytes: Uint8Array, at: number) => void>();
  const arrived: string[] = [];
  const socketsOf = (name: string) =>
    ({
      listen: (_path: string, onBytes: (bytes: Uint8Array, at: number) => void) => {
        listeners.set(name, onBytes);
        return () => listeners.delete(name);
      },
    }) as unknown as NodeSockets;
  const sockets = new Map(['node-1', 'node-2'].map((name) => [name, socketsOf(name)]));
  const undo = watchAddress(sockets, '172.28.4.100', (name, at) => arrived.push(`${name} ${String(at)}`));
  let now = 0;
  const send = (name: string, message: Uint8Array) => listeners.get(name)?.(message, ++now);
  send('node-1', Buffer.concat([bytes(loopback, node), moving('14')]));
  send('node-2', bytes(loopback, node));
  expect(arrived).toEqual([]);
  send('node-1', moving('15'));
  send('node-2', moving('14'));
  expect(arrived).toEqual(['node-2 4']);
  send('node-1', moving('14'));
  expect(arrived).toEqual(['node-2 4', 'node-1 5']);
  undo();
  expect(listeners.size).toBe(0);
});
