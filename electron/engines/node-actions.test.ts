import { beforeEach, expect, it } from 'vitest';
import type { NodeState } from '../../shared/model/node.ts';
import type { NodeAction } from '../../shared/model/node-action.ts';
import { actOnLab, actOnNode, type NodeActionDependencies } from './node-actions.ts';
import type { FoundNode, FoundSnapshot } from './found-resources.ts';
import { labelKeys } from './labels.ts';

let calls: string[] = [];
let snapshots: FoundSnapshot[] = [];

beforeEach(() => {
  calls = [];
  snapshots = [];
});

const both = [
  { network: 'a-mgmt', address: '10.0.0.11' },
  { network: 'a-underlay', address: '10.0.1.11' },
];

function node(name: string, state: NodeState, attached: FoundNode['attachedNetworks'] = both): FoundNode {
  return {
    id: `id-${name}`,
    name: `a-${name}`,
    lab: 'a',
    node: name,
    state,
    since: null,
    exitCode: null,
    createdAt: 0,
    memoryMiB: 128,
    attachedNetworks: attached,
    labels: {
      [labelKeys.recipe]: 'microovn',
      [labelKeys.addresses]: JSON.stringify(Object.fromEntries(both.map(({ network, address }) => [network, address]))),
    },
  };
}

/** Dependencies with an engine that records all calls. */
function deps(...nodes: FoundNode[]): NodeActionDependencies {
  const write =
    (what: string) =>
    (...words: unknown[]): Promise<void> => {
      calls.push([what, ...words].join(' '));
      return Promise.resolve();
    };
  return {
    engine: {
      nodes: {
        start: write('start'),
        stop: write('stop'),
        kill: write('kill'),
        pause: write('pause'),
        unpause: write('unpause'),
        connect: write('connect'),
        disconnect: write('disconnect'),
      },
      snapshots: { list: () => Promise.resolve(snapshots) },
    },
    labs: { requireResources: () => Promise.resolve({ nodes, networks: [], listingErrors: [] }) },
  };
}

it.each<[NodeAction, NodeState, string[]]>([
  ['stop', 'running', ['stop id-n 10']],
  ['stop', 'paused', ['stop id-n 10']],
  ['stop', 'stopped', []],
  ['start', 'stopped', ['start id-n']],
  ['start', 'created', ['start id-n']],
  ['start', 'running', []],
  ['restart', 'running', ['stop id-n 10', 'start id-n']],
  ['restart', 'stopped', ['start id-n']],
  ['kill', 'running', ['kill id-n']],
  ['kill', 'paused', ['kill id-n']],
  ['kill', 'stopped', []],
  ['pause', 'running', ['pause id-n']],
  ['pause', 'paused', []],
  ['resume', 'paused', ['unpause id-n']],
  ['resume', 'running', []],
  ['cut', 'running', ['disconnect id-n a-mgmt', 'disconnect id-n a-underlay']],
  ['cut', 'stopped', ['disconnect id-n a-mgmt', 'disconnect id-n a-underlay']],
  ['reconnect', 'running', []],
])('%s of a %s node makes only the necessary calls', async (action, state, expected) => {
  await actOnNode(deps(node('n', state)), 'a', 'n', action);
  expect(calls).toEqual(expected);
});

it.each<[NodeAction, NodeState, string, string]>([
  ['start', 'paused', 'n is paused.', 'First: `quorate resume a n`'],
  ['restart', 'paused', 'n is paused.', 'First: `quorate resume a n`'],
  ['pause', 'stopped', 'n is not running.', 'First: `quorate start a n`'],
  ['resume', 'stopped', 'n is not running.', 'First: `quorate start a n`'],
  ['pause', 'created', 'n is not running.', 'First: `quorate start a n`'],
])('refuses to %s a %s node and says what to do first', async (action, state, message, fix) => {
  const acting = actOnNode(deps(node('n', state)), 'a', 'n', action);
  await expect(acting).rejects.toMatchObject({ code: 'input/invalid', message, fix, field: 'action' });
  expect(calls).toEqual([]);
});

it('does not resume a node while a snapshot is being taken', async () => {
  const paused = deps(node('n', 'paused'));
  const snapshot = { lab: 'a', name: 'before-upgrade', record: '{}', savedNodes: [] };
  snapshots = [{ ...snapshot, operationInProgress: 'take' }];
  const refusal = {
    code: 'lab/busy',
    message: 'n is paused because the snapshot before-upgrade is being taken.',
    fix: 'Wait until this has ended. If Quorate was killed meanwhile: `quorate finish a`',
  };
  await expect(actOnNode(paused, 'a', 'n', 'resume')).rejects.toMatchObject(refusal);
  await expect(actOnLab(paused, 'a', 'start')).rejects.toMatchObject(refusal);
  expect(calls).toEqual([]);
  snapshots = [{ ...snapshot, operationInProgress: null }];
  await actOnNode(paused, 'a', 'n', 'resume');
  expect(calls).toEqual(['unpause id-n']);
});

it('restores the missing networks of a node with their addresses', async () => {
  await actOnNode(deps(node('n', 'running', both.slice(0, 1))), 'a', 'n', 'reconnect');
  expect(calls).toEqual(['connect id-n a-underlay 10.0.1.11']);
  calls = [];
  await actOnNode(deps(node('n', 'stopped', [])), 'a', 'n', 'reconnect');
  expect(calls).toEqual(['connect id-n a-mgmt 10.0.0.11', 'connect id-n a-underlay 10.0.1.11']);
});

it('starts a disconnected node without restoring its networks', async () => {
  await actOnNode(deps(node('n', 'stopped', [])), 'a', 'n', 'start');
  expect(calls).toEqual(['start id-n']);
});

it('lists the existing nodes when the node is unknown', async () => {
  const acting = actOnNode(deps(node('x', 'running'), node('y', 'running')), 'a', 'n', 'stop');
  await expect(acting).rejects.toMatchObject({
    code: 'input/unknown',
    field: 'node',
    fix: 'It has x, y.',
  });
});

it('stops and starts a whole lab, including paused nodes', async () => {
  const all = deps(node('x', 'running'), node('y', 'stopped'), node('z', 'paused'));
  await actOnLab(all, 'a', 'stop');
  expect(calls.sort()).toEqual(['stop id-x 10', 'stop id-z 10']);
  calls = [];
  await actOnLab(all, 'a', 'start');
  expect(calls.sort()).toEqual(['start id-y', 'unpause id-z']);
});
