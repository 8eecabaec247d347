import { expect, it } from 'vitest';
import { runCommandLineInProcess } from '../../../test/fakes/cli/command-line.ts';
import { labelKeys } from '../../engines/labels.ts';
import { createNoSuchNodeError } from '../../lib/unknown-errors.ts';

/** Runs a command line on a lab with one node. */
function run(line: string, state: string, attached: readonly object[] = [{ network: 'a-mgmt' }]) {
  const labels = { [labelKeys.addresses]: JSON.stringify({ 'a-mgmt': '172.28.0.11' }) };
  const nodes = [{ node: 'node-1', state, attachedNetworks: attached, labels }];
  const call = (_method: string, { words: [node = 'node-1'] = [] }: { words?: string[] }) =>
    node === 'node-1' ? Promise.resolve({ state: 'ready' }) : Promise.reject(createNoSuchNodeError('a', node, nodes));
  const engine = { list: () => Promise.resolve({ nodes, networks: [] }) };
  return runCommandLineInProcess({ client: { call }, engine, recipes: new Map() }, ...line.split(' '));
}

it.each([
  ['kill', 'running', 'killed'],
  ['kill', 'stopped', 'was not running'],
  ['stop', 'stopped', 'was not running'],
  ['start', 'stopped', 'started'],
  ['start', 'running', 'was already running'],
  ['pause', 'paused', 'was already paused'],
  ['resume', 'paused', 'resumed'],
  ['resume', 'running', 'was not paused'],
  ['reconnect', 'running', 'was not disconnected'],
])('`%s` on a node that is %s prints "%s"', async (verb, state, result) => {
  expect(await run(`${verb} a node-1`, state)).toMatchObject({ code: 0, stdout: `a node-1: ${result}\n`, stderr: '' });
});

it('says that a start does not reconnect a node', async () => {
  expect((await run('start a node-1', 'running', [])).stderr).toContain('`quorate reconnect a node-1`');
});

it.each([
  ['restore a snap0', 'It has node-1. To restore a snapshot: `quorate snapshot restore a snap0`'],
  ['kill a snap0', 'It has node-1.'],
  ['exec a -- hostname', 'Name it before the command: `quorate exec a NODE -- COMMAND`'],
])('has a fix for `%s`, which names no node', async (line, fix) => {
  expect((await run(line, 'running')).error).toMatchObject({ field: 'node', fix });
});

it.each([
  ['member add a', 'run.undo'],
  ['member add a --keep', 'run.keep'],
])('after a failure, `%s` calls %s', async (line, decision) => {
  const methods: string[] = [];
  const failedRun = { kind: 'add-node', state: 'failed', steps: [], error: { code: 'command/failed', message: 'No.' } };
  const client = {
    call: (method: string) => {
      methods.push(method);
      return Promise.resolve({ state: 'ready', runId: '1' });
    },
    subscribe: (_topic: string, _input: object, onView: (view: object) => void) => {
      for (const view of [failedRun, failedRun]) setImmediate(() => onView(view));
      return () => {};
    },
  };
  await runCommandLineInProcess({ client }, ...line.split(' '));
  expect(methods.at(-1)).toBe(decision);
});
