import { expect, test } from 'vitest';
import { formatRemedyCommand, mentionsRemedy, parseRemedyCommand, isNodeRemoval, type Remedy } from './remedy.ts';

test.each<[string, Remedy]>([
  ['quorate start a node-1', { do: 'start', nodes: ['node-1'] }],
  ['quorate reconnect a node-1', { do: 'reconnect', nodes: ['node-1'] }],
  ['quorate do a cleanup', { do: 'action', action: 'cleanup' }],
  [
    'quorate do a remove-raft-node --set address=x:1',
    { do: 'action', action: 'remove-raft-node', settings: { address: 'x:1' } },
  ],
  [
    'quorate do a rejoin node-1 --set how=copy --set force=true',
    { do: 'action', action: 'rejoin', node: 'node-1', settings: { how: 'copy', force: 'true' } },
  ],
  [
    `quorate exec a node-1 -- sh -c 'rm '\\''a b'\\'' && sv up $(cat name)'`,
    { do: 'type', node: 'node-1', command: "rm 'a b' && sv up $(cat name)" },
  ],
  ['quorate exec a node-1 -- sv up chassis', { do: 'type', node: 'node-1', command: 'sv up chassis' }],
  ["quorate do a name --set 'to=b c'", { do: 'action', action: 'name', settings: { to: 'b c' } }],
  ['quorate finish a', { do: 'finish' }],
  ['quorate finish a --from 2', { do: 'finish', from: 2 }],
  ['quorate member add a', { do: 'add-member' }],
  ['quorate member remove a node-2 --force', { do: 'remove-member', node: 'node-2', force: true }],
  ['quorate snapshot remove a old', { do: 'snapshots', remove: 'old' }],
])('%s is the same as its button', (command, remedy) => {
  expect(formatRemedyCommand('a', remedy)).toBe(command);
  expect(parseRemedyCommand(command)).toEqual({ lab: 'a', remedy });
});

test.each([
  'quorate destroy a',
  'quorate finish',
  'quorate start a',
  'quorate start a node-1 node-2',
  'quorate member remove a node-2 --keep',
  'quorate do a promote node-2 --yes',
  'docker start a node-1',
])('%s gets no button', (command) => {
  expect(parseRemedyCommand(command)).toBeNull();
});

test.for<[string, Remedy]>([
  ['quorate member replace a node-2', { do: 'replace-member', node: 'node-2' }],
  ['quorate member replace a node-2 --force', { do: 'replace-member', node: 'node-2', force: true }],
  ['quorate member remove a node-2', { do: 'remove-member', node: 'node-2' }],
  ['quorate snapshot list a', { do: 'snapshots' }],
  ['quorate resume a node-1', { do: 'resume', nodes: ['node-1'] }],
  ['quorate restart a node-1', { do: 'restart', nodes: ['node-1'] }],
  ['quorate kill a node-1', { do: 'kill', nodes: ['node-1'] }],
  [`quorate exec a node-1 -- sh -c 'sv up db'`, { do: 'type', node: 'node-1', command: `sh -c 'sv up db'` }],
  [`quorate exec a node-1 -- sh -c 'LANG=C ls'`, { do: 'type', node: 'node-1', command: 'LANG=C ls' }],
])('reads %s, and knows whether it deletes a node', ([command, remedy]) => {
  expect(parseRemedyCommand(command)).toEqual({ lab: 'a', remedy });
  expect(isNodeRemoval(remedy)).toBe(command.startsWith('quorate member'));
});

test('finds an offer only as a whole command in backticks', () => {
  const sentences = ['Try `ls`, then `quorate heal a`.', 'quorate heal a', 'Try `quorate heal ab`.'];
  expect(sentences.map((one) => mentionsRemedy(one, 'a', { do: 'heal' }))).toEqual([true, false, false]);
});
