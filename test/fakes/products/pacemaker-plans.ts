import { createDockerCommandLines } from '../../../electron/engines/docker/command-lines.ts';
import { database, replica } from '../shared/replicas.ts';
import type { EntityView } from '../../../shared/model/entity.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabRequest, Setting } from '../../../shared/model/request.ts';
import type { FoundResources, FoundNode } from '../../../electron/engines/found-resources.ts';
import { listLedgerCommands } from '../../../electron/core/steps/ledger.ts';
import type { Step } from '../../../electron/core/steps/step.ts';
import type { LabContext, CurrentLabState } from '../../../electron/core/recipes/lab.ts';
import { ovnPacemaker } from '../../../electron/products/ovn/pacemaker/ovn-pacemaker.ts';

/** The subnets (first three octets) of the sample lab `a`, on which tests plan the `ovn-pacemaker` recipe. */
export const subnets = { mgmt: '172.28.0', underlay: '172.28.1' };
/** The nodes of the lab. */
export const pacemakerNodeNames = ['node-1', 'node-2', 'node-3'];
const defaults = Object.fromEntries(ovnPacemaker.info.parameters.map(({ key, default: value }) => [key, value]));
/** Builds a request with these settings and the defaults for all others. */
export const buildPacemakerRequest = (settings: Readonly<Record<string, Setting>> = {}, nodes = 3): LabRequest => ({
  name: 'a',
  recipe: 'ovn-pacemaker',
  nodes,
  memoryMiB: 512,
  settings: { ...defaults, ...settings },
});

/** Builds a node as the engine lists it. */
export const pacemakerFoundNode = (node: string, state: FoundNode['state']): FoundNode => ({
  id: node,
  name: `a-${node}`,
  lab: 'a',
  node,
  state,
  since: 1,
  exitCode: null,
  createdAt: 1,
  memoryMiB: 512,
  labels: {},
  attachedNetworks: [],
});
/** Builds an engine listing with these nodes and no networks. */
export const pacemakerListing = (...nodes: FoundNode[]): FoundResources => ({ nodes, networks: [], listingErrors: [] });
/** An engine listing in which all three nodes are running. */
export const runningPacemakerListing = pacemakerListing(
  ...pacemakerNodeNames.map((name) => pacemakerFoundNode(name, 'running')),
);
/** The state before the first deploy: no nodes and no view. */
export const undeployedPacemakerLab: CurrentLabState = { resources: pacemakerListing(), view: null };

/** The resource for the databases, promoted on node-1. */
export const ovnDatabasesResource: EntityView = {
  kind: 'resource',
  name: 'ovndb_servers',
  state: 'Promoted',
  pending: false,
  on: [
    { node: 'node-1', state: 'Promoted' },
    { node: 'node-2', state: 'Unpromoted' },
  ],
  facts: [{ id: 'clone', label: 'Clone', value: 'ovndb_servers-master' }],
};
const order = 'promote ovndb_servers-master then start VirtualIP';
/** The virtual IP address resource on node-1, with its ordering and colocation constraints. */
export const sampleVirtualIpResource: EntityView = {
  kind: 'address',
  name: 'VirtualIP',
  state: 'Started',
  pending: false,
  on: [{ node: 'node-1', state: 'Started' }],
  facts: [
    {
      id: 'constraints',
      label: 'Constraints',
      value: `${order}; VirtualIP with Promoted ovndb_servers-master (score INFINITY)`,
      parts: { afterPromotion: 'ovndb_servers-master', colocated: 'ovndb_servers-master' },
    },
  ],
};

/**
 * Builds the view of a three-node lab in which the `configured` nodes are Corosync members. `statuses` overrides the
 * status `online` by node.
 */
export function buildPacemakerView(
  configured: readonly string[],
  entities: readonly EntityView[] = [ovnDatabasesResource, sampleVirtualIpResource],
  statuses: Readonly<Record<string, string>> = {},
): LabView {
  const servers = configured.map((node, index) => ({ id: String(index + 1), address: node, node }));
  const replicas = pacemakerNodeNames.map((node, index) =>
    configured.includes(node)
      ? replica(index + 1, {
          kind: index === 0 ? 'leader' : 'voter',
          leads: index === 0,
          serverId: String(index + 1),
          servers,
          leader: 'node-1',
        })
      : replica(index + 1, { kind: 'none', votes: false, leads: null, serverId: null, servers: [], leader: null }),
  );
  const answers = { source: 'test', observedAt: 1, answers: true };
  return {
    name: 'a',
    nodes: pacemakerNodeNames.map((name) => ({ name, answers, services: ['pacemaker'] })),
    warnings: [],
    databases: [database(replicas, { id: 'corosync', protocol: 'corosync', short: 'Corosync' })],
    members: configured.map((name) => ({
      ...answers,
      name,
      address: '',
      role: 'member',
      status: statuses[name] ?? 'online',
    })),
    entities: { ...answers, entities },
  } as unknown as LabView;
}

/** Lists all commands of a plan with their nodes, e.g. `node-1: pcs status`. */
export const listPacemakerCommands = (steps: readonly Step[]) =>
  steps
    .filter(({ kind }) => kind === 'commands')
    .flatMap((step) =>
      listLedgerCommands(step, createDockerCommandLines('docker'), 'a').map(({ on, line }) => `${on}: ${line}`),
    );
/** Builds the input of a plan from the lab's current state and its request. */
export const buildPacemakerPlanInput = (state: CurrentLabState, request = buildPacemakerRequest()): LabContext => ({
  request,
  subnets,
  image: 'tag',
  ...state,
});
/** Returns the plan that deploys `request`, starting from the lab state `present`. */
export const planSamplePacemakerDeploy = (request: LabRequest, present = undeployedPacemakerLab) =>
  ovnPacemaker.planDeploy(buildPacemakerPlanInput(present, request));
/** Lists the nodes on which a plan starts Corosync and Pacemaker. */
export const listClusterStartNodes = (steps: readonly Step[]) =>
  listPacemakerCommands(steps).flatMap((line) => /^(.*): systemctl start corosync pacemaker$/.exec(line)?.[1] ?? []);
/** Lists the `pcs` commands of a plan with their nodes. */
export const listPcsCommands = (steps: readonly Step[]) =>
  listPacemakerCommands(steps).filter((line) => line.includes(': pcs '));

/** Builds the view of a lab in which Pacemaker runs only on these nodes. All nodes respond. */
export function buildViewWithPacemakerNodes(...pacemakerNodes: readonly string[]): LabView {
  const view = buildPacemakerView(pacemakerNodeNames);
  const nodes = view.nodes.map((node) => ({
    ...node,
    services: pacemakerNodes.includes(node.name) ? ['pacemaker'] : [],
  }));
  return { ...view, nodes };
}
