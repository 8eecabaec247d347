import { expect, it } from 'vitest';
import { database, replica } from '../../../../test/fakes/shared/replicas.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { ReplicaKind } from '../../../../shared/model/replica.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import { ovnPacemaker } from './ovn-pacemaker.ts';

const names = ['node-1', 'node-2', 'node-3'];
const running = names.map((node) => ({ node, state: 'running', labels: {} }) as unknown as FoundNode);

/** An action on a lab with three nodes, on which Pacemaker does not respond. */
function asked(kind: ReplicaKind, services: readonly string[]): ActionRequest {
  const servers = names.map((node, index) => ({ id: `${index + 1}`, address: node, node }));
  const replicas = names.map((_, index) => replica(index + 1, { kind, answers: false, servers }));
  const view = {
    nodes: names.map((name) => ({ name, services, cut: false, answers: { answers: true } })),
    databases: [database(replicas, { id: 'corosync', protocol: 'corosync', short: 'Corosync' })],
    members: [],
    entities: null,
  } as unknown as LabView;
  const request = { name: 'a', recipe: 'ovn-pacemaker', nodes: 3, memoryMiB: 512, settings: {} };
  const found = { nodes: running, networks: [], listingErrors: [] };
  return { request, subnets: {}, image: '', resources: found, view, node: 'node-3', settings: {} };
}

const plan = (id: string, request: ActionRequest) =>
  ovnPacemaker.actions.find(({ info }) => info.id === id)?.plan(request) ?? expect.fail(`no action ${id}`);

it.each([
  ['runs', ['pacemaker']],
  ['is not known to run', []],
])('names no cause while no node has responded, because a busy machine responds late: Pacemaker %s', (_, services) => {
  const request = asked('unknown', services);
  for (const id of ['standby', 'move', 'cleanup'])
    expect(() => plan(id, request)).toThrow(
      expect.objectContaining({
        code: 'source/silent',
        message: 'node-1, node-2 and node-3 have not responded yet, so the state of the cluster is unknown.',
      }),
    );
  expect(() => ovnPacemaker.planRemoveMember({ ...request, node: 'node-3', force: false })).toThrow(
    'have not responded',
  );
});

it('says that Pacemaker does not run if every node reports that', () => {
  expect(() => plan('standby', asked('stopped', []))).toThrow('Pacemaker does not run on any connected node.');
});
