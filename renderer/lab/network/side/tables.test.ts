import { expect, it } from 'vitest';
import type { TraceHop } from '../../../../shared/network/trace.ts';
import {
  buildTestAcl,
  buildTestNetwork,
  buildTestRouter,
  routerPort,
  buildTestSwitch,
} from '../../../../test/fakes/shared/networks.ts';
import { indexNetwork } from '../objects.ts';
import { getRowTraceMark, buildNetworkTables, type NetworkTableRow } from './tables.ts';

const textOf = ({ cells }: NetworkTableRow) => cells.flatMap(({ text }) => text || []).join(' ');

it('lists ACLs in the order of evaluation, and marks the one that drops the traced packet', () => {
  const acls = [
    buildTestAcl('d', 3000, 'allow', { tier: 1 }),
    buildTestAcl('b', 2000, 'drop', { direction: 'from-lport', afterLb: true }),
    buildTestAcl('a', 1000, 'allow', { direction: 'from-lport' }),
    buildTestAcl('c', 100, 'drop'),
  ];
  const owner = buildTestSwitch('web', [], { acls: acls.map(({ id }) => id) });
  const [table] = buildNetworkTables(indexNetwork(buildTestNetwork({ acls, switches: [owner] })), {
    kind: 'switch',
    owner,
    port: null,
  });
  const hop: Partial<TraceHop> = {
    state: 'dropped',
    matched: ['acl a', 'acl b'],
    unparsed: [{ id: 'acl c', text: '' }],
  };
  expect(table?.rows.map((row) => [textOf(row), getRowTraceMark(row, [hop as TraceHop])])).toEqual([
    ['a allow from-lport 1000', 'matched'],
    ['b drop from-lport after load balancers 2000', 'drops'],
    ['c drop to-lport 100', 'unparsed'],
    ['d allow to-lport tier 1 3000', null],
  ]);
});

it('says of a route that its port or its router is disabled', () => {
  const route = { id: 'r', prefix: '10.2.0.0/24', nextHop: null, port: 'edge-db', bySource: false, table: '' };
  const owner = buildTestRouter('edge', [routerPort('edge-db', '10.2.0.1/24', { enabled: false })], {
    enabled: false,
    routes: [{ ...route, kind: 'connected' }],
  });
  const table = buildNetworkTables(indexNetwork(buildTestNetwork({ routers: [owner] })), {
    kind: 'router',
    owner,
    port: null,
  }).at(-1);
  expect(table?.note).toBe('edge is disabled');
  expect(table?.rows.map(textOf)).toEqual(['10.2.0.0/24 edge-db is disabled connected']);
});
