import { expect, it } from 'vitest';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { FoundNode } from '../../../../engines/found-resources.ts';
import { NodeExitTracker } from '../../node-exit-tracker.ts';
import type { PassContext } from '../pass.ts';
import { listEngineWarnings, listHostWarnings } from './engine-warnings.ts';

const node = (name: string, state: FoundNode['state']) => ({ id: name, node: name, state }) as FoundNode;

it('warns of a host that does not respond, and names its nodes', () => {
  const on = (name: string, host: string, state: FoundNode['state']) => ({ ...node(name, state), host });
  const nodes = [on('node-1', 'm1', 'running'), on('node-2', 'm2', 'unreachable'), on('node-3', 'm2', 'unreachable')];
  expect(listHostWarnings(nodes).map(({ message }) => message)).toEqual([
    'm2 does not respond. node-2 and node-3 are on this host and may still run.',
  ]);
  // The whole engine does not respond.
  expect(listHostWarnings([node('node-1', 'unreachable')])).toEqual([]);
});

it('warns for a minute of a program that was killed for memory', () => {
  const exitTracker = new NodeExitTracker();
  exitTracker.record({
    at: 10_000,
    kind: 'node',
    action: 'oom',
    lab: 'a',
    name: 'node-1',
    id: 'node-1',
    exitCode: null,
  });
  const context = {
    resources: { listing: { nodes: [node('node-1', 'running')] } },
    exitTracker,
  } as unknown as PassContext;
  const codesAt = (at: number) => listEngineWarnings({ at } as LabView, context).map(({ code }) => code);
  expect([codesAt(60_000), codesAt(70_000)]).toEqual([['node/out-of-memory'], []]);
});
