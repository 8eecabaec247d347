import { describe, expect, it } from 'vitest';
import type { LabView } from '../../../shared/model/lab.ts';
import { buildPostgresReplicas } from '../postgres/observe/database-view.ts';
import type { PostgresServerFacts } from '../postgres/observe/server-facts.ts';
import {
  postgresAddressBook,
  postgresPrimaryFacts,
  postgresServerFacts,
} from '../../../test/fakes/products/postgres-servers.ts';
import type { Step } from '../../core/steps/step.ts';
import {
  sampleListing,
  buildSamplePlanInput,
  sampleFoundNode,
  listPlannedNodeCommands,
} from '../../../test/fakes/products/plans.ts';
import { openattic } from './openattic.ts';
import { streamingReplication } from '../postgres/traits.ts';

const empty = (name: string) => postgresServerFacts(name, {}, { answers: false, absenceReason: 'none', report: null });

/** A lab with these servers, whose hosts `members` are registered. */
function lab(members: readonly string[], ...all: readonly PostgresServerFacts[]) {
  const database = {
    id: 'postgres',
    ...streamingReplication,
    replicas: buildPostgresReplicas(all, postgresAddressBook),
  };
  const view = { name: 'a', databases: [database], members: members.map((name) => ({ name })) };
  const nodes = all.map((one) => sampleFoundNode(one.node.name, one.node.state));
  return buildSamplePlanInput('openattic', { resources: sampleListing(...nodes), view: view as unknown as LabView });
}

const ids = (steps: readonly Step[]) => steps.map(({ id }) => id).slice(3);

describe('a deploy', () => {
  it('does the four steps of the documentation, for two hosts with full names', () => {
    const fresh = buildSamplePlanInput('openattic', { resources: sampleListing(), view: null });
    const steps = openattic.planDeploy({ ...fresh, request: { ...fresh.request, nodes: 2 } });
    expect(ids(steps)).toEqual(['first', 'password', 'remote', 'database', 'others', 'health']);
    const lines = listPlannedNodeCommands(steps);
    expect(lines[0]).toBe('node-1: oaconfig install');
    expect(lines.at(-1)).toBe('node-2: oaconfig install');
    expect(lines.join('\n')).toContain('host    openattic       openattic       172.28.0.12/32          md5');
    expect(lines.join('\n')).toContain('localhost, 172.28.0.11');
    const nodes = steps.flatMap((step) => (step.kind === 'nodes' ? step.nodes : []));
    expect(nodes.map(({ hostname }) => hostname)).toEqual(['openattic01.yourdomain.com', 'openattic02.yourdomain.com']);
    expect(nodes[1]?.hosts?.['openattic01.yourdomain.com']).toBe('172.28.0.11');
  });

  it('only sets up the hosts that are missing', () => {
    expect(
      ids(openattic.planDeploy(lab(['node-1', 'node-2'], postgresPrimaryFacts('node-1', []), empty('node-2')))),
    ).toEqual(['health']);
    expect(
      listPlannedNodeCommands(
        openattic.planDeploy(lab(['node-1'], postgresPrimaryFacts('node-1', []), empty('node-2'))),
      ),
    ).not.toContain('node-1: oaconfig install');
  });

  it('only starts the nodes if the user sets them up', () => {
    expect(
      ids(
        openattic.planDeploy(
          buildSamplePlanInput('openattic', { resources: sampleListing(), view: null }, { form: false }),
        ),
      ),
    ).toEqual([]);
  });
});

it('removes a host from the shared list, but never the one with the only database', () => {
  const both = lab(['node-1', 'node-2'], postgresPrimaryFacts('node-1', []), empty('node-2'));
  expect(listPlannedNodeCommands(openattic.planRemoveMember({ ...both, node: 'node-2', force: false }))).toEqual([
    'node-1: oaconfig hosts delete openattic02.yourdomain.com',
  ]);
  expect(() => openattic.planRemoveMember({ ...both, node: 'node-1', force: true })).toThrow('node-1 is the primary.');
});

it('refuses names that are no names before anything runs', () => {
  const action = openattic.actions.find(({ info }) => info.id === 'create-volume') ?? expect.fail('no action');
  const both = lab(['node-1', 'node-2'], postgresPrimaryFacts('node-1', []), empty('node-2'));
  const plan = (name: string) => () => action.plan({ ...both, node: 'node-1', settings: { name, megs: 1, pool: 'p' } });
  expect(plan('--help')).toThrow('is not a valid name');
  expect(plan('data')()).toHaveLength(1);
});

it('removes a host with volumes only by force', () => {
  const both = lab(['node-1', 'node-2'], postgresPrimaryFacts('node-1', []), empty('node-2'));
  const entities = [{ kind: 'volume', name: 'data', on: [{ node: 'node-2' }] }];
  const view = { ...both.view, entities: { entities } } as unknown as LabView;
  const remove = (force: boolean) => () => openattic.planRemoveMember({ ...both, view, node: 'node-2', force });
  expect(remove(false)).toThrow('node-2 has the only copy of 1 volume (data).');
  expect(remove(true)().map(({ id }) => id)).toEqual(['stored', 'forget', 'remove:node-2']);
});
