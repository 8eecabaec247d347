import { expect, test } from 'vitest';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica, ReplicaSync } from '../../../../shared/model/replica.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { activeBackup, cluster } from '../../../../test/fakes/shared/replicas.ts';
import { listStreamFacts } from '../../side/stream-facts.ts';
import { listReplicationLinks } from './links.ts';

function viewOf(databases: readonly DatabaseView[], more: object = {}): LabView {
  const nodes = databases[0]?.replicas.map(({ node }) => ({ name: node, addresses: [] }));
  return { nodes, databases, entities: null, ...more } as unknown as LabView;
}

/** Changes the copy on `node-<number>`. */
const changed = (
  database: DatabaseView,
  number: number,
  sync: Partial<ReplicaSync>,
  own: Partial<Replica> = {},
): DatabaseView => ({
  ...database,
  replicas: database.replicas.map((one, index) =>
    index + 1 === number && one.sync !== undefined ? { ...one, ...own, sync: { ...one.sync, ...sync } } : one,
  ),
});
const shown = (view: LabView) =>
  listReplicationLinks(view).map(({ key, labelTitle, detail }) => `${key}: ${labelTitle}, ${detail}`);
const labels = (...databases: readonly DatabaseView[]) => shown(viewOf(databases));
const pair = activeBackup(['active', 'backup']);

test('a link shows its mode and its lag, and a database with votes has none', () => {
  expect(labels(cluster(['up', 'up']))).toEqual([]);
  expect(
    [{}, { behind: 2 }, { lag: { bytes: 48_000, seconds: 2 } }, { lag: null }, { paused: true as const }].flatMap(
      (sync) => labels(changed(pair, 2, sync)),
    ),
  ).toEqual(
    ['no lag', '2 rows behind', '48 kB behind', '', 'replay paused'].map((lag) => `node-1 → node-2: async, ${lag}`),
  );
});

test('a link that is not up shows no lag, and its mode only as past', () => {
  const sync = { mode: 'sync', synchronous: true, behind: 3 } as const;
  const all = [
    changed(activeBackup(['dead', 'backup']), 2, sync),
    changed(pair, 2, { ...sync, connected: false }),
    changed(pair, 2, sync, { kind: 'gone', answers: false }),
    changed(pair, 2, sync, { kind: 'frozen', answers: false }),
  ].flatMap((database) => listReplicationLinks(viewOf([database])));
  expect(all.map(({ labelTitle, detail, synchronous }) => [labelTitle, detail, synchronous])).toEqual(
    ['down', 'down', 'down', 'unknown'].map((head) => [head, 'was sync', false]),
  );
  const names = all.flatMap(({ streams }) =>
    streams.flatMap((one) => listStreamFacts(one, false).map(({ name }) => name)),
  );
  expect(new Set(names)).toEqual(new Set(['State', 'Mode', 'Replicates from']));
});

test('a cascade stays up below a dead primary, but only where a copy passes changes on', () => {
  const three = activeBackup(['dead', 'backup', 'backup']);
  expect(labels(changed(three, 3, { node: 'node-2', cascades: true }))).toEqual([
    'node-1 → node-2: down, was async',
    'node-2 → node-3: async, no lag',
  ]);
  expect(labels(changed(three, 3, { node: 'node-2' }))[1]).toBe('node-2 → node-3: not in sync, was async');
});

test('databases share a link while they agree; otherwise it names the one that is worst off', () => {
  const three = activeBackup(['active', 'active', 'backup']);
  const other = { ...three, id: 'sb', short: 'SB' };
  expect(labels(three, other)).toEqual(['node-1 → node-3: async, no lag']);
  expect(labels(three, changed(other, 3, { connected: false }))).toEqual(['node-1 → node-3: down, SB: was async']);
  expect(labels(three, changed(other, 3, { node: 'node-2' }))).toEqual([
    'node-1 → node-3: async, OVN NB: no lag',
    'node-2 → node-3: async, SB: no lag',
  ]);
});

test('behind an address of no server, the source is the node that has it, or the active one behind a load balancer', () => {
  const database = changed(pair, 2, { node: null, from: 'tcp:172.28.31.100:6641' });
  const heldBy = (...nodes: readonly string[]) => {
    const facts = [{ id: 'address' as const, label: 'Address', value: '172.28.31.100' }];
    const address = { kind: 'address', name: 'ip', state: 'Started', facts, on: nodes.map((node) => ({ node })) };
    return viewOf([database], { entities: { answers: true, entities: [address] } });
  };
  const balancer = { name: 'balancer', entry: true, addresses: [{ address: '172.28.31.100' }] };
  const balanced = viewOf([database], { nodes: [balancer, ...viewOf([database]).nodes] });
  expect([heldBy('node-1'), heldBy(), balanced].map((view) => listReplicationLinks(view)[0]?.from)).toEqual([
    'node-1',
    null,
    'node-1',
  ]);
  const silent = viewOf([database], { entities: { ...heldBy().entities, answers: false } });
  expect(listReplicationLinks(silent)[0]?.from).toBe('node-1');
});
