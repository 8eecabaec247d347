import { expect, it } from 'vitest';
import type { CallInput } from '../../../shared/rpc/rpc.ts';
import { resolveNodes } from '../../../shared/verdict/roles.ts';
import { labView } from '../../../test/e2e/lab/views.ts';
import { runCommandLineInProcess } from '../../../test/fakes/cli/command-line.ts';

const view = labView({ name: 'a', nodes: 3, leaders: { cluster: 2, nb: 2, sb: 2 } });
const card = { databases: view.databases, actions: [{ id: 'promote', on: 'node', title: 'Promote' }] };
const answers: Readonly<Record<string, unknown>> = {
  'engine.look': { state: 'ready' },
  'lab.recipe': { card },
  'lab.documents': { documents: [{ name: 'preseed', node: 'node-2', text: 'of node-2' }] },
};

/** Runs a command line up to the first thing that it asks of a node. @returns what it has asked, and its outputs */
async function run(line: string) {
  let asked = '';
  const reach = (...input: readonly unknown[]) => {
    asked = JSON.stringify(input);
    throw new Error('Reached.');
  };
  const call = async (name: string, input: CallInput<'node.resolve'>) =>
    name === 'node.resolve' ? resolveNodes(view, input.words) : (answers[name] ?? reach(input));
  const subscribe = (topic: string, input: object) => (topic === 'logs' ? reach(input) : () => undefined);
  const nodes = view.nodes.map(({ name }) => ({ node: name, id: name, state: 'running' }));
  const engine = { list: () => Promise.resolve({ nodes, networks: [], missing: [] }), attach: reach };
  const backend = { client: { call, subscribe }, engine, openCapture: reach, stdout: process.stdout };
  const { stdout, stderr } = await runCommandLineInProcess(backend, ...line.split(' '));
  return { asked: `${asked}${stdout}`, stderr };
}

it.each([
  'kill a primary',
  'stop a primary',
  'pause a primary',
  'cut a primary',
  'exec -n a primary true',
  'logs a primary',
  'capture a primary --list',
  'link a primary node-1 --cut',
  'member remove a primary --yes',
  'do a promote primary',
  'prove a primary',
  'files a --node primary',
])('`%s` takes the leader, and says so', async (line) => {
  const { asked, stderr } = await run(line);
  expect(asked).toContain('node-2');
  expect(asked).not.toContain('primary');
  expect(stderr).toContain('"primary" is node-2 (Cluster, OVN NB, OVN SB).');
});

it('asks about the node that it will remove, not about the word', async () => {
  expect((await run('member remove a follower')).stderr).toContain('Remove node-1 from a?');
});
