import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { EntityView } from '../../../shared/model/entity.ts';
import {
  buildEntityBoard,
  describeEntity,
  indexEntitiesByKey,
  getBoardHeight,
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

const nodes = ['node-1', 'node-2', 'node-3'];
const texts = (chips: readonly EntityChipModel[]) => chips.map(({ name, detail }) => `${name} ${detail}`);

test('an object of one node is under it, or names it; failed objects come first, then pending ones', () => {
  const all = [pool, data, c1, thing('instance', 'c9', [2], { state: 'Error' })];
  const { stacks, trayChips } = buildEntityBoard(all, nodes, true);
  expect(stacks.map(texts)).toEqual([[], ['c9 Error', 'c1 Running'], []]);
  expect(trayChips.map(({ name }) => name)).toEqual(['data', 'local']);
  expect(texts(buildEntityBoard(all, nodes, false).trayChips)).toEqual([
    'c9 instance · Error · node-2',
    'data storage pool · Pending · node-1',
    'local storage pool · Created · all 3 nodes',
    'c1 instance · Running · node-2',
  ]);
});

test('a board is as high as its highest stack and its shared objects', () => {
  const height = (instances: number) =>
    getBoardHeight(buildEntityBoard([pool, ...Array<EntityView>(instances).fill(c1)], nodes, true), {
      stackWidthPx: 320,
      boardWidthPx: 1064,
    });
  expect([1, 2, 3, 9].map((instances) => height(instances) - height(0))).toEqual([28, 28, 56, 140]);
});

test('every object is drawn once, under no other node than its own, and its key leads back to it', () => {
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
  const property = fc.property(lists, fc.integer({ min: 1, max: 9 }), fc.boolean(), (all, count, isAligned) => {
    const names = Array.from({ length: count }, (_, index) => `node-${String(index + 1)}`);
    const { stacks, trayChips } = buildEntityBoard(all, names, isAligned);
    const byKey = indexEntitiesByKey(all);
    const drawn = [...stacks.flat(), ...trayChips].map(({ key }) => all.findIndex((one) => one === byKey.get(key)));
    expect(drawn.toSorted((a, b) => a - b)).toEqual([...all.keys()]);
    for (const [index, chips] of stacks.entries())
      for (const { key } of chips) expect(byKey.get(key)?.on.map(({ node }) => node)).toEqual([names[index]]);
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
