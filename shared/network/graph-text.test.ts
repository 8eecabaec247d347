import { expect, test } from 'vitest';
import {
  gatewayOverrides,
  buildTestNetwork,
  buildTestRouter,
  routerPort,
  typedSwitchPort,
  buildTestSwitch,
} from '../../test/fakes/shared/networks.ts';
import { renderDot, buildNetworkGraph, renderMermaid } from './graph-text.ts';
import type { LogicalRouter, RouterPort, SwitchPort } from './network.ts';

const dead = { chassis: 'node-2', node: 'node-2', runs: false };

interface Changes {
  readonly router?: Partial<LogicalRouter>;
  readonly port?: Partial<RouterPort>;
  readonly peer?: Partial<SwitchPort>;
  readonly answers?: boolean;
}

function printed({ router, port, peer, answers = true }: Changes): readonly string[] {
  const graph = buildNetworkGraph(
    buildTestNetwork({
      routers: [buildTestRouter('edge', [routerPort('edge-db', '10.2.0.1/24', port)], router)],
      switches: [buildTestSwitch('db', [{ ...typedSwitchPort('db-edge', 'router', 'edge-db'), ...peer }])],
      southbound: { answers, node: 'node-1', socket: '' },
    }),
  );
  return [renderDot(graph), renderMermaid(graph)];
}

test.each<[string, Changes]>([
  ['disabled', { router: { enabled: false } }],
  ['node-2 down', { router: { pinnedTo: dead } }],
  ['edge-db disabled', { port: { enabled: false } }],
  ['db-edge disabled', { peer: { state: 'disabled' } }],
  ['not connected disabled', { port: { enabled: false }, peer: { peer: null } }],
  ['no gateway', { port: { ...gatewayOverrides('node-2'), activeOn: null } }],
  ['gateway node-2 down', { port: { ...gatewayOverrides('node-2'), activeOn: dead } }],
  ['gateway unknown', { port: gatewayOverrides('node-2'), answers: false }],
])('the graph says "%s"', (words, changes) => {
  for (const text of printed(changes)) expect(text).toContain(words);
  for (const text of printed({})) expect(text).not.toContain(words);
});
