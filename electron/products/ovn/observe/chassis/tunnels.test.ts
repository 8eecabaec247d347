import { expect, test } from 'vitest';
import { OvsdbTables } from '../../../../../shared/ovsdb/rows.ts';
import { readTunnelEnds, listTunnelPairs, buildTunnelView, type NodeTunnelEnds } from './tunnels.ts';

const end = (node: string, to: readonly string[], facts: Partial<NodeTunnelEnds> = {}): NodeTunnelEnds => ({
  node,
  isRunning: true,
  detachedAddresses: [],
  answers: true,
  tunnelEnds: to.map((address) => ({ remoteAddress: address, openFlowPort: 1, isWorking: true })),
  ...facts,
});
const states = (crosses: boolean | null, ...ends: NodeTunnelEnds[]) =>
  listTunnelPairs(ends, (address) => `node-${address.slice(-1)}`).map((pair) => buildTunnelView(pair, crosses).state);
const other = end('node-2', ['10.0.0.1']);

test('a tunnel that both ends have is only up if packets cross it', () => {
  const both = [end('node-1', ['10.0.0.2']), other];
  expect([true, false, null].flatMap((crosses) => states(crosses, ...both))).toEqual(['up', 'down', 'unknown']);
});

test('a tunnel is half if only one end has it, and left out if it leads out of the lab', () => {
  expect(states(null, end('node-1', []), other)).toEqual(['half']);
  expect(states(null, end('node-1', ['10.0.0.2', '10.1.0.2']), end('node-2', []))).toEqual(['half']);
  expect(states(null, end('node-1', ['10.0.0.9']))).toEqual([]);
});

test.each<[string, Partial<NodeTunnelEnds>, string]>([
  ['is stopped', { isRunning: false }, 'down'],
  ['is cut from the underlay', { detachedAddresses: ['10.0.0.1'] }, 'down'],
  ['is only cut from another network', { detachedAddresses: ['10.1.0.1'] }, 'up'],
  ['does not respond', { answers: false }, 'unknown'],
  ['reports an error', { tunnelEnds: [{ remoteAddress: '10.0.0.2', openFlowPort: null, isWorking: false }] }, 'down'],
])('if one end %s, that counts before the last packet', (_what, facts, state) => {
  expect(states(true, end('node-1', ['10.0.0.2'], facts), other)).toEqual([state]);
});

test("only OVN's own tunnel ports are read", () => {
  const port = (ip: string, key: string, more: object) => ({
    initial: { type: 'geneve', options: ['map', Object.entries({ key, remote_ip: ip })], ...more },
  });
  const tables = new OvsdbTables({});
  tables.apply({
    Interface: {
      a: port('10.0.0.2', 'flow', { ofport: 2 }),
      b: port('10.0.0.3', 'flow', { ofport: -1, bfd_status: ['map', [['state', 'down']]] }),
      c: port('10.0.0.2', '77', { ofport: 1 }),
    },
  });
  expect(readTunnelEnds(tables)).toEqual([
    { remoteAddress: '10.0.0.2', openFlowPort: 2, isWorking: true },
    { remoteAddress: '10.0.0.3', openFlowPort: null, isWorking: false, isBfdUp: false },
  ]);
});
