import { expect, it } from 'vitest';
import {
  buildTestAcl,
  gatewayOverrides,
  buildTestNetwork,
  buildTestRouter,
  routerPort,
  typedSwitchPort,
  buildTestSwitch,
  workloadSwitchPort,
} from '../../../test/fakes/shared/networks.ts';
import { indexNetwork } from './objects.ts';
import { listRelatedObjects } from './side/facts.ts';
import { buildNetworkTables } from './side/tables.ts';
import { listTraceEndpoints } from './trace/endpoints.ts';

const port = { ...workloadSwitchPort('uuid-1', '10.0.0.1', null), alias: 'web' };
const child = (tag: number) => ({
  ...workloadSwitchPort(`uuid-${20 - tag}`, `10.0.0.${tag}`, null),
  alias: `pod-${tag}`,
  trunk: { parent: port.name, tag },
});
const acl = buildTestAcl('all', 1, 'drop');
const owner = buildTestSwitch('uuid-2', [port, child(10), child(9), typedSwitchPort('up', 'router', 'uuid-3')], {
  alias: 'front',
  acls: [acl.id],
});
const gateway = routerPort('uuid-3', '10.0.0.254/24', gatewayOverrides('node-1'));
const router = buildTestRouter('edge', [gateway], {
  nat: [{ id: 'n', type: 'dnat_and_snat', logicalIp: '10.0.0.1', externalIp: '192.0.2.1', logicalPort: port.name }],
  routes: [
    {
      id: 'r',
      kind: 'connected',
      prefix: '10.0.0.0/24',
      nextHop: null,
      port: gateway.name,
      bySource: false,
      table: '',
    },
  ],
});
const portGroups = [{ id: 'g', name: 'pg', ports: [port.name], acls: [acl.id] }];
const network = indexNetwork(buildTestNetwork({ switches: [owner], routers: [router], acls: [acl], portGroups }));

it("the side panel uses the owners' names", () => {
  const tables = [
    ...buildNetworkTables(network, { kind: 'switch', owner, port }),
    ...buildNetworkTables(network, { kind: 'router', owner: router, port: gateway }),
  ];
  expect(tables).toHaveLength(5);
  expect(JSON.stringify(tables)).not.toContain('uuid');
});

it('sorts the children of a trunk by VLAN', () => {
  expect(listRelatedObjects(network, { kind: 'switch', owner, port }).map(({ name }) => name)).toEqual([
    'front',
    'pod-9',
    'pod-10',
  ]);
});

it('sorts the ends of a trace by the names that are shown', () => {
  expect(listTraceEndpoints(network).to.map(({ ports }) => ports.map(({ alias }) => alias))).toEqual([
    ['pod-9', 'pod-10', 'web'],
    ['front'],
  ]);
});
