import { expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';
import { resolveNodes } from '../../../shared/verdict/roles.ts';
import { postgresView } from '../../../test/e2e/lab/postgres-view.ts';
import { labView } from '../../../test/e2e/lab/views.ts';
import { runCommandLineInProcess } from '../../../test/fakes/cli/command-line.ts';
import { postgresPrimaryFacts, postgresStandbyFacts } from '../../../test/fakes/products/postgres-servers.ts';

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
  expect(stderr).toContain('"primary" is node-2 (MicroOVN, OVN NB, OVN SB).');
});

it('asks about the node that it will remove, not about the word', async () => {
  expect((await run('member remove a follower')).stderr).toContain('Remove node-1 from a?');
});

/** Returns the error of `quorate exec` on the stopped node-1. @param inspect the response to `lab.inspect` */
async function execOnStoppedNode(inspect: () => Promise<LabView>) {
  const call = async (name: string) => (name === 'lab.inspect' ? inspect() : answers[name]);
  const engine = { list: () => Promise.resolve({ nodes: [{ node: 'node-1', state: 'stopped' }], listingErrors: [] }) };
  return (await runCommandLineInProcess({ client: { call }, engine }, 'exec', 'a', 'node-1', 'true')).error;
}

/** Returns a lab whose primary is node-2, and whose node-1 was stopped in this role. */
function withStoppedNode(wasPrimary: boolean): LabView {
  const lab = postgresView([postgresStandbyFacts('node-1', 2), postgresPrimaryFacts('node-2', [])]);
  const stopped = { kind: 'gone', answers: false, leads: wasPrimary, startsLeading: wasPrimary } as const;
  return {
    ...lab,
    nodes: lab.nodes.map((node) => (node.name === 'node-1' ? { ...node, state: 'stopped' } : node)),
    databases: lab.databases.map((database) => ({
      ...database,
      replicas: database.replicas.map((replica) => (replica.node === 'node-1' ? { ...replica, ...stopped } : replica)),
    })),
  };
}

it('advises starting a stopped node only if that is known not to create a second primary', async () => {
  const fix = 'Use another node, or see the repairs: `quorate inspect a`';
  expect(await execOnStoppedNode(async () => withStoppedNode(false))).toMatchObject({
    fix: '`quorate start a node-1`',
  });
  expect(await execOnStoppedNode(async () => withStoppedNode(true))).toMatchObject({
    code: 'node/not-running',
    message: expect.stringMatching(/^node-1 is stopped\. .*split brain/),
    fix,
  });
  const refuse = () => Promise.reject(new LabError('engine/unreachable', 'No response.'));
  expect(await execOnStoppedNode(refuse)).toMatchObject({ message: 'node-1 is stopped.', fix });
});
