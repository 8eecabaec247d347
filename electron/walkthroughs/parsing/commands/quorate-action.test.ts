import { expect, it } from 'vitest';
import { readAction } from './quorate-action.ts';

it.each([
  ["capture $lab all 'port 1' --link", { verb: 'capture', request: { nodes: [], link: true, filter: 'port 1' } }],
  ['capture $lab a,b --network n', { verb: 'capture', request: { nodes: ['a', 'b'], network: 'n' } }],
  ['capture $lab a -w file', "Unknown option '-w'."],
])('reads quorate %s', (words, action) => {
  expect(readAction(`quorate ${words}`)).toEqual(action);
});
