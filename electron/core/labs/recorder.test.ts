import { expect, test, vi } from 'vitest';
import { buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { labView } from '../../../test/e2e/lab/views.ts';
import { buildTestNetwork, buildTestSwitch } from '../../../test/fakes/shared/networks.ts';
import type { LogicalNetwork } from '../../../shared/network/network.ts';
import type { FoundResources, FoundNode } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import { FlightRecorder, maxRecordedEvents, PastNetworks } from './recorder.ts';

const draft = (action: string) => ({ type: 'run' as const, action, actor_id: '', actor_name: '', attributes: {} });
const actions = (events: readonly LabEvent[]) => events.map(({ action }) => action);

test('sends all events so far, then new ones in batches', async () => {
  const recorder = new FlightRecorder(() => 0);
  recorder.add('a', draft('one'));
  const batches: string[][] = [];
  const undo = recorder.subscribe('a', (events) => batches.push(actions(events)));
  recorder.add('a', draft('two'));
  recorder.add('a', draft('three'));
  recorder.add('b', draft('elsewhere'));
  await vi.waitFor(() => expect(batches).toEqual([['one'], ['two', 'three']]));
  undo();
  recorder.add('a', draft('four'));
  await new Promise((resolve) => setImmediate(resolve));
  expect(batches).toHaveLength(2);
});

test('drops the oldest events above the limit', () => {
  const recorder = new FlightRecorder(() => 0);
  for (let i = 0; i <= maxRecordedEvents; i++) recorder.add('a', draft(String(i)));
  let record: readonly LabEvent[] = [];
  recorder.subscribe('a', (events) => (record = events));
  expect([record.length, record[0]?.action, record.at(-1)?.action]).toEqual([
    maxRecordedEvents,
    '1',
    String(maxRecordedEvents),
  ]);
});

test('always records disconnected networks, and marks when observation starts and stops', () => {
  const recorder = new FlightRecorder(() => 1_000);
  const node = (attached: string[]): FoundNode => ({
    id: 'x',
    name: 'a-node-1',
    lab: 'a',
    node: 'node-1',
    state: 'running',
    since: 0,
    exitCode: null,
    createdAt: 0,
    memoryMiB: 256,
    labels: { [labelKeys.addresses]: '{"a-mgmt":"10.0.0.11","a-underlay":"10.0.1.11"}' },
    attachedNetworks: attached.map((network) => ({ network, address: '' })),
  });
  const found = (attached: string[]): FoundResources => ({ nodes: [node(attached)], networks: [], listingErrors: [] });
  recorder.recordListing('a', found(['a-mgmt', 'a-underlay']));
  recorder.recordListing('a', found(['a-mgmt']));
  recorder.setObserving('a', true);
  recorder.setObserving('a', true);
  recorder.recordListing('a', found(['a-mgmt', 'a-underlay']));
  recorder.setObserving('a', false);
  recorder.recordEngineEvent({
    at: 2_000,
    kind: 'node',
    action: 'die',
    lab: 'a',
    name: 'node-1',
    id: 'x',
    exitCode: 137,
  });
  let record: readonly LabEvent[] = [];
  recorder.subscribe('a', (events) => (record = events));
  expect(record.map(({ type, action, timestamp }) => `${timestamp.slice(17)} ${type} ${action}`)).toEqual([
    '01.000Z node cut',
    '01.000Z recorder start',
    '01.000Z node restore',
    '01.000Z recorder stop',
    '02.000Z node die',
  ]);
  expect(record.at(-1)?.attributes).toEqual({ exitCode: '137' });
});

test('records no cut while the networks of a new node are connected', () => {
  const recorder = new FlightRecorder(() => 1_000);
  const node = (attached: string[], state: FoundNode['state']): FoundNode => ({
    id: 'x',
    lab: 'a',
    node: 'node-1',
    name: 'a-node-1',
    state,
    since: 0,
    exitCode: null,
    createdAt: 0,
    memoryMiB: 256,
    labels: { [labelKeys.addresses]: '{"a-mgmt":"10.0.0.11","a-underlay":"10.0.1.11"}' },
    attachedNetworks: attached.map((network) => ({ network, address: '' })),
  });
  const found = (one: FoundNode): FoundResources => ({ nodes: [one], networks: [], listingErrors: [] });
  recorder.recordListing('a', found(node(['a-mgmt'], 'created')));
  recorder.recordListing('a', found(node(['a-mgmt', 'a-underlay'], 'running')));
  const record: LabEvent[] = [];
  recorder.subscribe('a', (events) => record.push(...events));
  expect(record).toEqual([]);
});

test('returns the lab as it was at a moment, and nothing for a time without observation', () => {
  let now = 1_000;
  const recorder = new FlightRecorder(() => now);
  const logical = { nb: { answers: false }, ports: [] };
  const seen = (state: string) =>
    recorder.recordView({
      name: 'a',
      at: now,
      state,
      nodes: [],
      networks: [],
      members: [],
      databases: [],
      logical,
    } as unknown as LabView);
  seen('unknown');
  recorder.setObserving('a', true);
  seen('forming');
  now = 2_000;
  seen('complete');
  now = 3_000;
  recorder.setObserving('a', false);
  now = 4_000;
  const states = [900, 1_500, 2_500, 3_500].map((at) => recorder.getPastView('a', at).view?.state ?? null);
  expect(states).toEqual([null, 'forming', 'complete', null]);
  expect(recorder.getPastView('a', 3_500)).toEqual({ view: null, from: 3_000, until: 4_000 });
  expect(recorder.getPastView('elsewhere', 2_500)).toEqual({ view: null, from: null, until: 4_000 });
});

function recordedKill(diedAt: number): FlightRecorder {
  const recorder = new FlightRecorder(() => 20_000);
  const see = (at: number, node2: 'silent' | 'killed' | null) => {
    const view = labView({ name: 'a', nodes: 3, fate: node2 === null ? {} : { 2: node2 } });
    recorder.recordView({ ...view, at }, buildTestNetwork({ switches: [buildTestSwitch(node2 ?? 'running')] }));
  };
  recorder.setObserving('a', true);
  see(1000, null);
  recorder.recordEngineEvent({
    at: diedAt,
    kind: 'node',
    action: 'die',
    lab: 'a',
    name: 'node-2',
    id: 'x',
    exitCode: 137,
  });
  see(9500, 'silent');
  see(10_000, 'killed');
  return recorder;
}

test.each([
  [9000, 8999, 'running', 'running'],
  [9000, 9000, 'stopped', 'killed'],
  [9000, 9600, 'stopped', 'killed'],
  [2000, 9000, 'running', 'running'],
])(
  'if a node has died at %i and a view shows that at 10000, the past at %i has it %s',
  (diedAt, at, state, network) => {
    const recorder = recordedKill(diedAt);
    expect(recorder.getPastView('a', at).view?.nodes[1]?.state).toBe(state);
    expect(recorder.getPastNetwork('a', at)?.switches[0]?.name).toBe(network);
  },
);

test('records only the logical ports that are bound', () => {
  const recorder = new FlightRecorder(() => 0);
  const view = labView({ name: 'a', nodes: 3 });
  const unbound = { name: 'p', parent: 'ls0', type: '', addresses: [], node: null, up: false };
  recorder.setObserving('a', true);
  recorder.recordView({ ...view, logical: { ...view.logical, ports: [...view.logical.ports, unbound] } });
  expect(recorder.getPastView('a', view.at).view?.logical.ports.map(({ name }) => name)).toEqual(['vm1', 'vm2', 'vm3']);
});

const source = { answers: true, node: 'node-1', socket: '' };
const network = (name: string): LogicalNetwork => ({
  switches: [{ id: name, name, subnets: [], ports: [], acls: [], loadBalancers: [] }],
  routers: [],
  portGroups: [],
  addressSets: [],
  acls: [],
  loadBalancers: [],
  northbound: source,
  southbound: source,
});
const namesAt = (past: PastNetworks, ...moments: number[]) =>
  moments.map((at) => past.getNetworkAt(at)?.switches[0]?.name ?? null);

test('has the network of each moment, and none for a time without observation', () => {
  const past = new PastNetworks();
  past.store(network('a'), 10);
  past.store(network('b'), 20);
  past.store(null, 30);
  expect(namesAt(past, 5, 10, 25, 35)).toEqual([null, 'a', 'b', null]);
});

test('drops the oldest networks at its limit, and counts an unchanged one once', () => {
  const past = new PastNetworks(4);
  const same = network('a');
  for (const at of [10, 11, 12]) past.store(same, at);
  past.store(network('b'), 20);
  expect(namesAt(past, 10, 20)).toEqual(['a', 'b']);
  past.store(network('c'), 30);
  expect(namesAt(past, 10, 20, 30)).toEqual([null, 'b', 'c']);
});

test.each([true, false])('records the changes of views, whether it keeps the views (%s) or not', (keepsPast) => {
  const recorder = new FlightRecorder(() => 0, keepsPast);
  const [before, after] = [1, 2].map((nb) => labView({ nodes: 3, leaders: { cluster: 1, nb, sb: 1 } })) as [
    LabView,
    LabView,
  ];
  recorder.setObserving(before.name, true);
  for (const view of [before, after]) recorder.recordView(view);
  let record: readonly LabEvent[] = [];
  recorder.subscribe(before.name, (events) => (record = events));
  expect(actions(record)).toContain('leader');
  expect(recorder.getPastView(before.name, after.at).view !== null).toBe(keepsPast);
});

test('derives its events from the view that users see', () => {
  const recorder = new FlightRecorder(
    () => 0,
    false,
    (view) => ({ ...view, databases: [] }),
  );
  const view = labView({ nodes: 3 });
  recorder.setObserving(view.name, true);
  recorder.recordView(view);
  const onEvents = vi.fn();
  recorder.subscribe(view.name, onEvents);
  expect(actions(onEvents.mock.calls[0]![0])).toEqual(['start']);
});

test('goes on recording while only some nodes are silent', () => {
  const flightRecorder = new FlightRecorder(() => 2000);
  const warnings = [{ code: 'computer/overloaded', message: 'Quorate hears nothing from node-2.' } as const];
  flightRecorder.setObserving('a', true);
  flightRecorder.recordView({ ...buildViewWithLinkFaults([], []), name: 'a', at: 1000, warnings });
  expect(flightRecorder.getPastView('a', 1500).view).toMatchObject({ warnings });
});
