import { expect, it } from 'vitest';
import { createNoopProgram } from '../../../test/fakes/cli/command-line.ts';
import type { CliContext } from '../cli.ts';
import { listCompletableCommands, listCompletions } from './complete.ts';

const client = {
  call: (name: string) => Promise.resolve(name === 'engine.look' ? { state: 'ready' } : { card: null }),
  subscribe: (_topic: string, _input: object, push: (labs: object) => void) => {
    push([{ name: 'demo', nodes: [{ name: 'node-1' }] }]);
    return () => {};
  },
};
const cli = { client, signal: new AbortController().signal } as unknown as CliContext;
const commands = listCompletableCommands(createNoopProgram());

it.each([
  ['repair ', ['demo']],
  ['repair --timeout 5m ', ['demo']],
  ['repair --yes ', ['demo']],
  ['repair --timeout ', []],
  ['logs --since 2m demo ', ['node-1']],
  ['logs demo --since=2m ', ['node-1']],
  // bash splits a word at `=` and `:`.
  ['logs demo --since = 10 : 30 ', ['node-1']],
  ['drill demo --fault ', ['kill', 'pause', 'cut', 'process']],
  ['drill demo --limit 30 --target ', ['node-1']],
  ['partition --ring ', ['demo']],
  ['partition demo --isolate ', ['node-1']],
])('completes `quorate %s`', async (line, expected) => {
  const completions = await listCompletions(cli, commands, line.split(' '));
  expect(completions.filter((word) => !['leader', 'follower'].includes(word))).toEqual(expected);
});
