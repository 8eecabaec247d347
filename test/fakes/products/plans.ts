import { createDockerCommandLines } from '../../../electron/engines/docker/command-lines.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { FoundResources, FoundNode } from '../../../electron/engines/found-resources.ts';
import { listLedgerCommands } from '../../../electron/core/steps/ledger.ts';
import type { Step } from '../../../electron/core/steps/step.ts';
import { recipes } from '../../../electron/products/index.ts';
import type { LabContext, CurrentLabState } from '../../../electron/core/recipes/lab.ts';
import { getFakeReplication } from '../shared/traits.ts';

/** The subnets (first three octets) of the sample lab `a`, on which tests check the plans of any recipe. */
export const subnets = { mgmt: '172.28.0', underlay: '172.28.1' };

/** Builds the request for a three-node lab `a`, with the recipe's defaults for all other settings. */
export function buildSampleRequest(recipe: string, settings: LabRequest['settings'] = {}): LabRequest {
  const defaults = recipes.get(recipe)?.info.parameters.map((one) => [one.key, one.default] as const) ?? [];
  return { name: 'a', recipe, nodes: 3, memoryMiB: 256, settings: { ...Object.fromEntries(defaults), ...settings } };
}

/** Builds the input of a plan for the lab `a` in this state. */
export const buildSamplePlanInput = (
  recipe: string,
  state: CurrentLabState,
  settings: LabRequest['settings'] = {},
): LabContext => ({
  request: buildSampleRequest(recipe, settings),
  subnets,
  image: 'tag',
  otherImages: new Map(recipes.get(recipe)?.auxiliaryImages?.map((folder) => [folder, 'other-tag'])),
  ...state,
});

/** Builds a node of the lab `a` as the engine lists it. */
export function sampleFoundNode(name: string, state: FoundNode['state']): FoundNode {
  const fixed = { lab: 'a', since: 1, exitCode: null, createdAt: 1, memoryMiB: 256, labels: {}, attachedNetworks: [] };
  return { ...fixed, id: name, name: `a-${name}`, node: name, state };
}

const network = (role: string, subnet: string) => ({
  id: role,
  name: `a-${role}`,
  lab: 'a',
  subnet,
  labels: { 'io.quorate.role': role },
});

/** Builds an engine listing with these nodes and the lab's two networks. */
export const sampleListing = (...nodes: FoundNode[]): FoundResources => ({
  nodes,
  networks: [network('mgmt', '172.28.0.0/24'), network('underlay', '172.28.1.0/24')],
  listingErrors: [],
});

/**
 * Builds the view of a deployed lab in which these nodes are voters of every product's database and the first one
 * leads. The `unresponsive` nodes do not respond.
 */
export function buildSamplePlanView(names: readonly string[], unresponsive: readonly string[] = []): LabView {
  const servers = names.map((name) => ({ id: name, address: name, node: name }));
  const replicas = names.map((name) => ({
    node: name,
    serverId: name,
    kind: 'voter',
    votes: true,
    connected: true,
    leads: name === names[0],
    leader: names[0],
    term: 1,
    answers: !unresponsive.includes(name),
    servers,
    connections: names
      .filter((other) => other !== name)
      .map((other) => (unresponsive.includes(other) ? `(->${other})` : `->${other}`)),
  }));
  const databases = ['nb', 'sb', 'cluster', 'dqlite', 'corosync', 'postgres'].map((id) => {
    const protocol = id === 'postgres' ? 'postgres-stream' : id === 'dqlite' || id === 'corosync' ? id : 'ovsdb-raft';
    return { id, short: id, ...getFakeReplication(protocol), replicas };
  });
  const answers = (name: string) => ({ source: '', observedAt: 1, answers: !unresponsive.includes(name) });
  const nodes = names.map((name) => ({ name, services: ['central'], answers: answers(name) }));
  const members = names.map((name) => ({ name, role: 'voter' }));
  return { name: 'a', nodes, databases, members } as unknown as LabView;
}

/** Lists the commands of a plan, e.g. `node-1: microovn cluster list`. */
export const listPlannedNodeCommands = (steps: readonly Step[]) =>
  steps
    .filter(({ kind }) => kind === 'commands')
    .flatMap((step) =>
      listLedgerCommands(step, createDockerCommandLines('docker'), 'a').map(({ on, line }) => `${on}: ${line}`),
    );

export const sampleNodeNames = ['node-1', 'node-2', 'node-3'];
/** An engine listing in which all three nodes are running. */
export const runningSampleListing = sampleListing(...sampleNodeNames.map((name) => sampleFoundNode(name, 'running')));

/** Returns what the last step of a plan reports once the lab has this view. */
export function describeResultOf(steps: readonly Step[], view: LabView): string | undefined {
  const step = steps.at(-1);
  return step?.kind === 'wait' ? step.describeResult?.(view) : undefined;
}
