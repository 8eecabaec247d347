import { expect, test } from 'vitest';
import type { EntitiesView, EntityView } from '../../../shared/model/entity.ts';
import { summariseNodeEntities } from './node-entities.ts';

const nodes = ['node-1', 'node-2', 'node-3'];
const thing = (kind: string, name: string, state: string | null, on: readonly string[]): EntityView => ({
  kind,
  name,
  state,
  pending: state === 'Pending',
  facts: [],
  on: on.map((node) => ({ node, state: null })),
});
const kept = (...entities: readonly EntityView[]): EntitiesView => ({
  source: 'lxc query',
  observedAt: Date.UTC(2026, 0, 1),
  answers: true,
  entities,
});
const pool = thing('storage pool', 'local', 'Created', nodes);
const c1 = thing('instance', 'c1', 'Running', ['node-2']);

test('the summary of a node leaves out objects that all nodes have', () => {
  const all = kept(
    pool,
    c1,
    thing('instance', 'c2', 'Stopped', ['node-2']),
    thing('storage volume', 'web', null, ['node-2']),
  );
  expect(summariseNodeEntities(all, 'node-2', 3)).toEqual({
    count: 3,
    hasPending: false,
    hasFailed: false,
    isStale: false,
    label: 'has 2 instances, 1 storage volume',
  });
  expect(summariseNodeEntities(all, 'node-1', 3)).toBeNull();
  expect(summariseNodeEntities(null, 'node-1', 3)).toBeNull();
});

test('pending and failed objects are named even if all nodes have them', () => {
  const data = thing('storage pool', 'data', 'Pending', nodes);
  const broken = { ...pool, on: nodes.map((node) => ({ node, state: node === 'node-3' ? 'Errored' : 'Created' })) };
  expect(summariseNodeEntities(kept(data, broken, c1), 'node-3', 3)).toMatchObject({
    count: 2,
    hasPending: true,
    hasFailed: true,
    label: 'has 2 storage pools; storage pool data Pending; storage pool local Errored',
  });
  expect(summariseNodeEntities(kept(data, broken, c1), 'node-1', 3)).toMatchObject({
    count: 1,
    hasPending: true,
    hasFailed: false,
  });
  expect(summariseNodeEntities(kept(thing('instance', 'c1', 'Error', ['node-2'])), 'node-2', 3)?.hasFailed).toBe(true);
});

test('last known objects are not shown as current', () => {
  const old = { ...kept(c1), answers: false };
  expect(summariseNodeEntities(old, 'node-2', 3)).toMatchObject({
    isStale: true,
    label: expect.stringMatching(/^has 1 instance as of /) as string,
  });
});

test('in a lab with one node, all objects belong to that node', () => {
  expect(summariseNodeEntities(kept(thing('storage pool', 'local', 'Created', ['node-1'])), 'node-1', 1)?.count).toBe(
    1,
  );
});
