import { expect, it, onTestFinished, vi } from 'vitest';
import type { PassContext } from '../../electron/core/labs/status/pass.ts';
import { withClientViews } from '../../electron/core/labs/status/present/client-views.ts';
import { cleanUpIfAbandoned } from '../../electron/core/labs/reserved-names.ts';
import { listClientNodes } from '../../electron/engines/clients.ts';
import type { DockerRequest } from '../../electron/engines/docker/api.ts';
import { getApplicationContainerName } from '../../electron/engines/docker/clients/containers.ts';
import { listDockerResources } from '../../electron/engines/docker/list.ts';
import { removeNode } from '../../electron/engines/docker/nodes.ts';
import * as owner from '../../electron/engines/owner.ts';
import { removeAbandonedClients } from '../../electron/features/applications/client-node.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { scriptedDocker } from '../fakes/engines/scripted-docker.ts';
import { readReleaseRecording } from './recordings.ts';
import { getReleasedLab, releasedLabName } from './stored-lab.ts';

// The fake engine has neither client nodes nor shared volumes, so these tests run Docker's adapter.

/** A part of `docker inspect`. */
interface Container {
  readonly Id: string;
  readonly Name: string;
  readonly Config: { readonly Labels: Readonly<Record<string, string>> };
}

const release = '68284824';
const killedRuns = readReleaseRecording<{ recipe: string; containers: Container[]; inspected: object[] }>(
  release,
  'clients',
);

/** Creates a Docker that has the networks of a recorded lab and these containers, and notes what is deleted. */
function createDocker(recipe: string, containers: readonly Container[]) {
  const deletedPaths: string[] = [];
  const respond = ({ method, path, query }: DockerRequest): unknown => {
    if (method === 'DELETE') return deletedPaths.push(path);
    if (path === '/volumes') return { Volumes: [] };
    if (path === '/networks')
      return getReleasedLab(recipe, release).networks.map(({ name, labels }) => ({
        Id: name,
        Name: name,
        Labels: labels,
      }));
    if (path !== '/containers/json')
      return containers.find(({ Id }) => path === `/containers/${Id}/json`) ?? expect.fail(`Unexpected: ${path}`);
    const { label } = (query?.['filters'] ?? expect.fail('There is no filter.')) as { label: string[] };
    return containers
      .filter(({ Config }) => Object.entries(Config.Labels).some((pair) => label.includes(pair.join('='))))
      .map(({ Id, Name, Config }) => ({ Id, Names: [Name], Labels: Config.Labels }));
  };
  return { api: scriptedDocker(async (request) => respond(request)), deletedPaths };
}

const listKilledRun = ({ recipe, containers }: (typeof killedRuns)[number]) =>
  listDockerResources(createDocker(recipe, containers).api, 'docker', releasedLabName);

it.each(killedRuns)('shows the client node in a lab of $recipe as 68284824 did', async (run) => {
  const resources = await listKilledRun(run);
  expect(resources).toMatchObject({ nodes: [], listingErrors: [] });
  const context = {
    resources: { listing: resources },
    observers: { clientConnections: { count: () => [] } },
  } as unknown as PassContext;
  expect(withClientViews({} as LabView, context).clients).toMatchObject(run.inspected);
  const application = run.containers.find(({ Config }) => Config.Labels['io.quorate.sidecar'] === 'application');
  expect(listClientNodes(resources).map((client) => `/${getApplicationContainerName(client)}`)).toEqual([
    (application ?? run.containers[0])?.Name,
  ]);
});

it.each([
  ['user@laptop', 1],
  ['other@laptop', 0],
])('lets %s remove %i client node and temporary lab of a killed run of 68284824', async (user, count) => {
  const currentOwner = vi.spyOn(owner, 'getCurrentOwner').mockReturnValue(user);
  onTestFinished(() => currentOwner.mockRestore());
  const clients = listClientNodes(await listKilledRun(killedRuns[0] ?? expect.fail('There is no recording.')));
  const [remove, destroy] = [vi.fn(() => Promise.resolve()), vi.fn(() => Promise.resolve())];
  await removeAbandonedClients({ remove }, clients);
  for (const { name } of readReleaseRecording<{ name: string }>(release, 'temporary-lab'))
    await cleanUpIfAbandoned('run', name, destroy);
  expect([remove.mock.calls.length, destroy.mock.calls.length]).toEqual([count, count]);
});

it('removes the shared volume with a node of 68284824', async () => {
  const { name, labels, sharedVolume } = getReleasedLab('ovn-pacemaker', release).nodes[0] ?? expect.fail('No node.');
  const container = {
    Id: 'id',
    Name: name,
    Config: { Labels: labels },
    State: {},
    HostConfig: {},
    NetworkSettings: {},
  };
  const { api, deletedPaths } = createDocker('ovn-pacemaker', [container]);
  await removeNode(api, 'id');
  expect(deletedPaths).toEqual(['/containers/id', `/volumes/${sharedVolume?.name}`]);
});
