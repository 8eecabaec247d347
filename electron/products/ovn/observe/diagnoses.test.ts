import { expect, test } from 'vitest';
import type { LogicalView } from '../../../../shared/model/logical-view.ts';
import { OvsdbTables } from '../../../../shared/ovsdb/rows.ts';
import { cluster } from '../../../../test/fakes/shared/replicas.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { listOvnDiagnoses, type DiagnosisFacts } from './diagnoses.ts';

const database = cluster(['up', 'up', 'up'], true, { id: 'sb', short: 'OVN SB' });

function diagnose(rows: Readonly<Record<string, object>>, more: Partial<DiagnosisFacts> = {}) {
  const southbound = new OvsdbTables();
  southbound.apply(
    Object.fromEntries(Object.entries(rows).map(([table, initial]) => [table, { id: { initial } }])) as never,
  );
  const logical = { sb: { answers: true }, ports: [{ name: 'vm2', node: 'node-2' }] } as unknown as LogicalView;
  const facts = { lab: 'a', nodes: [], databases: [database], logical, southbound, labChassisNames: ['own'] };
  return listOvnDiagnoses({ ...facts, warnings: [], ...more }, () => true);
}

const backend = { logical_port: 'vm2', ip: '10.0.0.2', port: 80 };
const lagging = (name: string) => ({ SB_Global: { nb_cfg: 2 }, Chassis_Private: { name, nb_cfg: 1 } });

test.each([
  [{ Service_Monitor: { ...backend, status: 'offline' } }, 'the backend 10.0.0.2:80 on vm2 as offline'],
  [{ BFD: { logical_port: 'edge', dst_ip: '10.0.0.9', status: 'down' } }, 'from edge to 10.0.0.9 as down'],
  [lagging('gone'), 'belongs to no node: gone'],
])('passes on %j', (rows, text) => {
  expect(diagnose(rows)).toMatchObject([{ code: 'product/diagnosis', message: expect.stringContaining(text) }]);
});

test('leaves out what is normal, and the chassis of nodes, which have their own warnings', () => {
  const rows = { Service_Monitor: { ...backend, status: 'online' }, BFD: { status: 'admin_down' }, ...lagging('own') };
  expect(diagnose(rows)).toEqual([]);
});

test('a backend on a stopped node follows from that', () => {
  const nodes = [{ node: 'node-2', state: 'stopped' } as FoundNode];
  const found = diagnose({ Service_Monitor: { ...backend, status: 'offline' } }, { nodes });
  expect(found).toMatchObject([{ waitsFor: ['node-2'] }]);
});

test('passes on the status of a server, unless it has a warning', () => {
  const replicas = database.replicas.map((one) =>
    one.node === 'node-3' ? { ...one, status: 'joining cluster' } : one,
  );
  const databases = [{ ...database, replicas }];
  expect(diagnose({}, { databases })).toMatchObject([
    { message: 'OVN SB on node-3 stays in the status "joining cluster".' },
  ]);
  const warnings = [{ code: 'replica/kicked', message: '', node: 'node-3', database: 'sb' }] as const;
  expect(diagnose({}, { databases, warnings })).toEqual([]);
});
