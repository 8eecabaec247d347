import { expect, it } from 'vitest';
import { parseQuorateAction } from './quorate-action.ts';

it.each([
  ["capture $lab all 'port 1' --link", { verb: 'capture', request: { nodes: [], link: true, filter: 'port 1' } }],
  ['capture $lab a,b --network n', { verb: 'capture', request: { nodes: ['a', 'b'], network: 'n' } }],
  ['kill $lab --power', { verb: 'disk', node: null, fault: { is: 'power' }, force: false }],
  ['stop $lab a --power', "Unknown option '--power'."],
  [
    'disk $lab a --slow 1s --full',
    { verb: 'disk', node: 'a', fault: { is: 'bad', slowMs: 1000, full: true }, force: false },
  ],
  ['disk $lab a --wipe --full', expect.stringContaining('--wipe cannot be used with another fault.')],
  ['capture $lab a -w file', "Unknown option '-w'."],
])('reads quorate %s', (words, action) => {
  expect(parseQuorateAction(`quorate ${words}`)).toEqual(action);
});
