import { expect, it } from 'vitest';
import type { LogicalNetwork } from '../../../../shared/network/network.ts';
import { describeSizeLimit, stopAtBrokenTunnels } from './chassis.ts';
import type { HopDraft } from './draft.ts';

const network = { switches: [] } as unknown as LogicalNetwork;
const ports = ['node-2', 'node-1'].map((node) => ({ id: node, node, text: 'Passes', stopsPacket: false }) as HopDraft);

it.each([
  ['up', false, 'Passes'],
  ['down', true, 'The tunnel between node-2 and node-1 is down'],
  ['half', true, 'The tunnel between node-2 and node-1 is only set up on one of them'],
] as const)('a tunnel that is %s stops the packet: %s', (state, stops, text) => {
  const tunnels = [{ from: 'node-1', to: 'node-2', type: 'geneve', state }];
  expect(stopAtBrokenTunnels(network, tunnels, ports)[1]).toMatchObject({ stopsPacket: stops, text });
});

it('names a tunnel on the path that only passes small packets', () => {
  const tunnel = { from: 'node-1', to: 'node-2', type: 'geneve', state: 'up', lostPacketBytes: 1442 } as const;
  expect([[tunnel], [{ ...tunnel, to: 'node-3' }]].map((all) => describeSizeLimit(network, all, ports))).toEqual([
    "the tunnel between node-2 and node-1 loses packets of the workloads' MTU, 1442 bytes",
    null,
  ]);
});
