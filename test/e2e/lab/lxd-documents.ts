import { getNodeAddresses } from '../../../electron/core/recipes/lab-objects.ts';
import { lxd } from '../../../electron/products/lxd/lxd.ts';
import type { FollowUp } from '../../../shared/model/request.ts';
import type { LabDocuments } from '../../../shared/rpc/calls/lab-calls.ts';
import type { LabView } from '../../../shared/model/lab.ts';

const subnets = { mgmt: '172.28.31', api: '172.28.32' };

/** The preseeds of a lab as the backend returns them. They come from the recipe itself, so the tests use real ones. */
export function documentsFor({ request, nodes }: LabView): LabDocuments {
  const found = nodes.map(({ name, id }) => ({
    id,
    lab: request.name,
    name: `${request.name}-${name}`,
    node: name,
    state: 'running',
    labels: {},
    attached: [],
    since: null,
    exitCode: null,
    createdAt: 1,
    memoryMiB: 256,
    address: getNodeAddresses(name, subnets),
  })) as never;
  return {
    request,
    documents:
      lxd.listDocuments?.({ request, subnets, resources: { nodes: found, networks: [], listingErrors: [] } }) ?? [],
  };
}

/** Three actions of a lab file. The backend ended during the second. */
export const followUps: readonly FollowUp[] = [
  { do: 'max-voters', with: { value: 5 }, title: 'Set cluster.max_voters', state: 'done' },
  { do: 'pool', with: { name: 'data', early: true }, title: 'Create a storage pool', state: 'begun' },
  { do: 'failure-domain', on: 'node-2', with: { domain: 'rack-2' }, title: 'Set failure domain', state: 'todo' },
];
