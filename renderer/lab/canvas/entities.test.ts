import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { EntityView } from '../../../shared/model/entity.ts';
import {
  listEntityChips,
  describeEntity,
  indexEntitiesByKey,
  getBoardHeights,
  type EntityChipModel,
} from './entities.ts';

const thing = (kind: string, name: string, nodes: readonly number[], facts: Partial<EntityView> = {}): EntityView => ({
  kind,
  name,
  state: 'Created',
  pending: false,
  on: nodes.map((node) => ({ node: `node-${String(node)}`, state: null })),
  facts: [],
  ...facts,
});
const pool = thing('storage pool', 'local', [1, 2, 3]);
const data = thing('storage pool', 'data', [1], { state: 'Pending', pending: true });
const c1 = thing('instance', 'c1', [2], { state: 'Running' });

const texts = (chips: readonly EntityChipModel[]) => chips.map(({ name, detail }) => `${name} ${detail}`);

test('an object of one node names it; failed objects come first, then pending ones', () => {
  const all = [pool, data, c1, thing('instance', 'c9', [2], { state: 'Error' })];
  expect(texts(listEntityChips(all, 3))).toEqual([
    'c9 instance · Error · node-2',
    'data storage pool · Pending · node-1',
    'local storage pool · Created · all 3 nodes',
    'c1 instance · Running · node-2',
  ]);
});

test('a board grows by rows, up to a limit', () => {
  expect([1, 3, 4, 60, 600].map((count) => getBoardHeights(count, 1064).max)).toEqual([62, 62, 90, 258, 258]);
});

test('every object is drawn once, and its key leads back to it', () => {
  const entity = fc
    .tuple(
      fc.constantFrom('instance', 'storage pool', 'network', 'a b'),
      fc.constantFrom('c1', 'web', 'b c', '"<i>', ''),
      fc.oneof(
        fc.uniqueArray(fc.integer({ min: 1, max: 10 }), { maxLength: 1 }),
        fc.uniqueArray(fc.integer({ min: 1, max: 10 })),
      ),
      fc.constantFrom('Running', 'Error', null),
    )
    .map(([kind, name, on, state]) => thing(kind, name, kind === 'instance' ? on.slice(0, 1) : on, { state }));
  const lists = fc.array(entity, { maxLength: 200, size: 'max' });
  const property = fc.property(lists, fc.integer({ min: 1, max: 9 }), (all, count) => {
    const byKey = indexEntitiesByKey(all);
    const drawn = listEntityChips(all, count).map(({ key }) => all.findIndex((one) => one === byKey.get(key)));
    expect(drawn.toSorted((a, b) => a - b)).toEqual([...all.keys()]);
  });
  fc.assert(property, { seed: 26, numRuns: 60 });
});

test('shows which nodes have an object, and its state on each if the states differ', () => {
  expect(describeEntity(pool, 3)).toBe('storage pool · Created · all 3 nodes');
  expect(describeEntity(data, 3)).toBe('storage pool · Pending · node-1');
  const half = {
    ...pool,
    on: [
      { node: 'node-1', state: 'Created' },
      { node: 'node-2', state: 'Errored' },
    ],
  };
  expect(describeEntity(half, 3)).toBe('storage pool · Created · node-1 Created, node-2 Errored');
});
