import { expect, it } from 'vitest';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { MemberView } from '../../../../../shared/model/member-view.ts';
import type { FoundResources } from '../../../../engines/found-resources.ts';
import { addLostContainerWarnings } from './lost-containers.ts';

const subnets = { mgmt: '172.28.0' };
const found = (...names: string[]) =>
  ({
    nodes: names.map((node) => ({ node, labels: {} })),
    networks: [],
    listingErrors: [],
  }) as unknown as FoundResources;
const member = (name: string, answers = true) => ({ name, answers }) as MemberView;
const view = (
  members: readonly MemberView[],
  servers: readonly string[] = [],
  runId: string | null = null,
): LabView => {
  const replicas = [{ servers: servers.map((address) => ({ address, node: null })) }];
  return {
    name: 'a',
    state: 'complete',
    runId,
    members,
    databases: [{ replicas }],
    warnings: [],
  } as unknown as LabView;
};
const warningsOf = (of: LabView, ...names: string[]) => {
  const { state, warnings } = addLostContainerWarnings(of, found(...names), subnets);
  return [state, ...warnings.map(({ code, node }) => `${code} ${node}`)];
};

it("warns about a member without a container, based on the product's list", () => {
  const members = [member('node-1'), member('node-2')];
  expect(warningsOf(view(members), 'node-1')).toEqual(['incomplete', 'member/no-container node-2']);
  expect(warningsOf(view(members), 'node-1', 'node-2')).toEqual(['complete']);
  // A database server that is not a member does not count.
  expect(warningsOf(view(members, ['172.28.0.13:8443']), 'node-1', 'node-2')).toEqual(['complete']);
});

it('uses the servers of the database if the product does not respond', () => {
  const servers = ['172.28.0.11:8443', '172.28.0.12:8443'];
  expect(warningsOf(view([], servers), 'node-2')).toEqual(['incomplete', 'member/no-container node-1']);
  expect(warningsOf(view([member('node-1', false), member('node-2', false)], servers), 'node-2')).toEqual([
    'incomplete',
    'member/no-container node-1',
  ]);
});

it('does not warn during a run, or if the lab has no containers at all', () => {
  const members = [member('node-1'), member('node-2')];
  expect(warningsOf(view(members, [], 'run-1'), 'node-1')).toEqual(['complete']);
  expect(warningsOf(view(members))).toEqual(['complete']);
});
