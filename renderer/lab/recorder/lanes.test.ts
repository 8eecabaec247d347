import { expect, it } from 'vitest';
import type { LabView } from '../../../shared/model/lab.ts';
import { buildRecorderLanes, listLaneSubjects } from './lanes.ts';
import { describeLabEvent } from './marks.ts';
import {
  buildRecorderEvent,
  nb,
  failoverRecording,
  sampleRecordingStartedAt,
} from '../../../test/fakes/renderer/record.ts';
import { activeBackup } from '../../../test/fakes/shared/replicas.ts';

const databases = [
  { id: 'nb', title: nb },
  { id: 'sb', title: 'OVN Southbound' },
];

it('has a bar for each leader and a gap in between, and is empty without events', () => {
  const [first, second] = buildRecorderLanes(failoverRecording, databases);
  expect(first?.bars).toEqual([
    {
      kind: 'lead',
      from: sampleRecordingStartedAt + 1000,
      to: sampleRecordingStartedAt + 60_300,
      label: 'node-1 · term 3',
    },
    { kind: 'gap', from: sampleRecordingStartedAt + 60_300, to: sampleRecordingStartedAt + 61_500, label: 'no leader' },
    { kind: 'lead', from: sampleRecordingStartedAt + 61_500, to: null, label: 'node-2 · term 4' },
  ]);
  expect(second?.bars).toEqual([]);
});

it('begins a new bar when the same node leads in a later term', () => {
  const [lane] = buildRecorderLanes(
    [...failoverRecording, buildRecorderEvent(70, 'database', 'term', nb, { was: '4', term: '5' })],
    databases,
  );
  expect(lane?.bars.slice(2).map(({ label }) => label)).toEqual(['node-2 · term 4', 'node-2 · term 5']);
});

it('shows the active server of a database without votes', () => {
  const events = [
    buildRecorderEvent(1, 'database', 'active', nb, { node: 'node-1' }),
    buildRecorderEvent(60, 'database', 'none-active', nb, { was: 'node-1' }),
  ];
  const [lane] = buildRecorderLanes(events, databases);
  expect(lane?.bars.map(({ kind, label }) => [kind, label])).toEqual([
    ['lead', 'node-1'],
    ['gap', 'none active'],
  ]);
  expect(events.map((one) => describeLabEvent(one))).toEqual([`${nb}: node-1 is active`, `${nb}: none active`]);
});

it('uses the words of the product while no copy accepts writes', () => {
  const postgres = [activeBackup(['dead'], 1, { title: nb, protocol: 'postgres-stream' })];
  const events = [
    buildRecorderEvent(1, 'database', 'active', nb, { node: 'node-1' }),
    buildRecorderEvent(60, 'database', 'none-active', nb),
  ];
  const subjects = listLaneSubjects({ databases: postgres, entities: null, logical: {} } as unknown as LabView, events);
  expect(buildRecorderLanes(events, subjects)[0]?.bars.at(-1)?.label).toBe('no primary');
  expect(events.map((one) => describeLabEvent(one, postgres))).toEqual([
    `${nb}: node-1 is the primary`,
    `${nb}: no primary`,
  ]);
});

it('draws no outage while the servers resume after a snapshot', () => {
  const run = (at: number, action: string) => buildRecorderEvent(at, 'run', action, 'Take', { kind: 'take-snapshot' });
  const events = [run(10, 'start'), buildRecorderEvent(11, 'database', 'none-active', nb), run(20, 'end')];
  const kinds = [true, false].map((isSaving) => buildRecorderLanes(events, databases, isSaving)[0]?.bars[0]?.kind);
  expect(kinds).toEqual(['held', 'gap']);
});

it('ends every bar when the recorder stops', () => {
  const [lane] = buildRecorderLanes(
    [...failoverRecording, buildRecorderEvent(70, 'recorder', 'stop', 'recorder')],
    databases,
  );
  expect(lane?.bars.at(-1)?.to).toBe(sampleRecordingStartedAt + 70_000);
});

it('shows which node has the address that moves, and when none or two have it', () => {
  const entities = [
    { kind: 'address', name: 'VirtualIP' },
    { kind: 'resource', name: 'ovn' },
  ];
  const subjects = listLaneSubjects({ databases: [], entities: { entities }, logical: {} } as unknown as LabView, []);
  const address = 'address VirtualIP';
  expect(subjects).toEqual([{ id: address, title: 'VirtualIP' }]);
  const events = [
    buildRecorderEvent(1, 'entity', 'on', address, { was: '', is: 'node-1' }),
    buildRecorderEvent(2, 'entity', 'state', address, { was: 'Started', is: 'Stopped' }),
    buildRecorderEvent(3, 'entity', 'on', address, { was: 'node-1', is: '' }),
    buildRecorderEvent(4, 'entity', 'on', address, { was: '', is: 'node-2, node-3' }),
    buildRecorderEvent(5, 'entity', 'removed', address),
    buildRecorderEvent(6, 'entity', 'added', address, { is: 'Started', on: 'node-3' }),
  ];
  const [lane] = buildRecorderLanes(events, subjects);
  expect(lane?.bars.map(({ kind, from, label }) => [kind, (from - sampleRecordingStartedAt) / 1000, label])).toEqual([
    ['lead', 1, 'node-1'],
    ['gap', 3, 'on no node'],
    ['gap', 4, 'node-2, node-3'],
    ['gap', 5, 'on no node'],
    ['lead', 6, 'node-3'],
  ]);
  expect(events.filter(({ action }) => action === 'on').map((one) => describeLabEvent(one))).toEqual([
    'address VirtualIP is on node-1',
    'address VirtualIP is on no node',
    'address VirtualIP is on node-2, node-3',
  ]);
});

it('does not blame a database for the pause of a snapshot, but for a gap that outlasts it', () => {
  const run = (at: number, action: string) => buildRecorderEvent(at, 'run', action, 'Take', { kind: 'take-snapshot' });
  const kinds = (back: number) => {
    const events = [
      run(10, 'start'),
      buildRecorderEvent(11, 'database', 'none-active', nb),
      run(20, 'end'),
      buildRecorderEvent(back, 'database', 'active', nb, { node: 'node-1' }),
    ];
    return buildRecorderLanes(events, databases)[0]?.bars.map(({ kind }) => kind);
  };
  expect([kinds(21), kinds(40)]).toEqual([
    ['held', 'lead'],
    ['gap', 'lead'],
  ]);
});

it('has a lane for each gateway, and of many for those that have moved last', () => {
  const gateways = ['a', 'b', 'c', 'd'].map((port) => ({ port, node: 'node-1' }));
  const moved = (second: number, port: string, was: string, is: string) => ({
    timestamp: new Date(second * 1000).toISOString(),
    type: 'entity' as const,
    action: 'on',
    actor_id: `gateway ${port}`,
    actor_name: `gateway ${port}`,
    attributes: { was, is },
  });
  const events = [
    ...gateways.map(({ port }) => moved(1, port, '', 'node-1')),
    moved(2, 'd', 'node-1', ''),
    moved(5, 'd', '', 'node-2'),
  ];
  const logical = {
    gateways,
    ports: [{ name: 'b', parent: 'neutron-1' }],
    routers: [{ name: 'neutron-1', alias: 'shop' }],
  };
  const view = { databases: [], entities: null, logical } as unknown as LabView;
  expect(
    buildRecorderLanes(events, listLaneSubjects(view, events)).map(({ title, bars }) => [
      title,
      bars.map(({ label }) => label),
    ]),
  ).toEqual([
    ['Gateway a', ['node-1']],
    ['Gateway shop', ['node-1']],
    ['Gateway d', ['node-1', 'on no node', 'node-2']],
  ]);
});

it('has a bar for each state of the bad links, until they are healed', () => {
  const events = [
    buildRecorderEvent(1, 'link', 'change', 'a → b: cut'),
    buildRecorderEvent(9, 'link', 'heal', 'all links'),
  ];
  const [lane] = buildRecorderLanes(
    events.map((one) => ({ ...one, actor_id: 'links' })),
    [{ id: 'links', title: 'Links' }],
  );
  expect(lane?.bars).toEqual([
    { kind: 'fault', from: sampleRecordingStartedAt + 1000, to: sampleRecordingStartedAt + 9000, label: 'a → b: cut' },
  ]);
});
