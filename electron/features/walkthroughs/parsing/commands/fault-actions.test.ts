import { expect, test } from 'vitest';
import { parseQuorateAction } from './quorate-action.ts';

test.each([
  ['partition $lab --isolate --for 30s', { partition: { shape: 'isolate', node: 'leader' }, seconds: 30 }],
  ['partition $lab node-1 node-2,node-3', { partition: { groups: [['node-1'], ['node-2', 'node-3']] } }],
  ['partition $lab --one-way node-2 --network mgmt', { partition: { shape: 'one-way' }, network: 'mgmt' }],
  ['link $lab node-1 node-2 --delay 25 --one-way', { links: [{ from: 'node-1', to: 'node-2', delayMs: 25 }] }],
  ['heal $lab', { verb: 'heal' }],
  ['experiment $lab split-brain --yes', { source: { shipped: 'split-brain' } }],
  ['experiment $lab --seed 7', { source: { seed: 7 } }],
])('reads %s', (words, action) => {
  expect(parseQuorateAction(`quorate ${words}`)).toMatchObject(action);
});

test.each([
  ['partition $lab', 'Name either the sides or one shape.'],
  ['link $lab node-1 node-2 --loss 200', '`--loss` must be at most 100 %'],
  ['experiment $lab split-brian', 'Did you mean split-brain?'],
  ['experiment $lab split-brain --force', "Unknown option '--force'"],
])('says what is wrong with %s', (words, why) => {
  expect(parseQuorateAction(`quorate ${words}`)).toContain(why);
});
