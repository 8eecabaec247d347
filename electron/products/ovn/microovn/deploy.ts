import { LabError } from '../../../../shared/errors.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import type { NodeCommand, Step, StepOf } from '../../../core/steps/step.ts';
import {
  imageAndNetworkSteps,
  nodesStep,
  requestedNodes,
  placeOf,
  type NodeKind,
} from '../../../core/recipes/lab-objects.ts';
import { datapathOf } from '../datapath.ts';
import { hasNoLeader } from '../health.ts';
import { ovnNode, type OvnPlace, type OvnLab } from '../info.ts';
import { exampleSteps } from '../workloads/example.ts';
import { healthAndPacketSteps } from '../packet.ts';
import type { LabNow } from '../../../core/recipes/lab.ts';
import { commandsStep, on, together } from '../../../core/recipes/commands.ts';
import { addMember, integrationBridge, joinMember, logicalSwitch, revokeToken, common, kick } from './commands.ts';
import { explain } from './explain.ts';
import { healthStep } from './health.ts';
import type { LabView } from '../../../../shared/model/lab.ts';

type CommandsStep = StepOf<'commands'>;

/** The settings of a request, with their types. */
export function readSettings({ settings }: LabRequest): { form: boolean; electionTimer: number; demo: boolean } {
  return {
    // Labs of earlier versions have no such setting.
    form: settings['form'] !== false,
    electionTimer: Number(settings['electionTimer']),
    demo: settings['demo'] === true,
  };
}

/**
 * The steps of MicroOVN's multi-node tutorial: bootstrap on node-1, a token for each other node, and a join on each.
 * In an incomplete lab, existing members are not changed.
 */
export function deploySteps(lab: OvnLab): readonly Step[] {
  const { request, subnets, image } = lab;
  const { form, demo } = readSettings(request);
  const places = requestedNodes(request, lab.found).map((node) => placeOf(node, subnets));
  const kind = nodeKind(request, image);
  const ground = [
    ...imageAndNetworkSteps(request, subnets, 'microovn', kind),
    nodesStep(request, places, kind),
    readyStep(places),
  ];
  if (!form) return ground;
  const members = membersOf(lab);
  const first = places.find(({ node }) => members.has(node)) ?? places[0];
  if (first === undefined) throw new LabError('internal', 'The lab has no nodes.');
  const joining = places.filter(({ node }) => node !== first.node && !members.has(node));
  // The first three members get `central` and the votes, so the others wait for them.
  const free = Math.max(0, 3 - Math.max(1, members.size));
  const waves = [joining.slice(0, free), joining.slice(free)];
  const tokens = joining.map(({ node }) => tokenStep(first.node, node, members.size > 0));
  // A new cluster gets its ports first, so that ovn-northd works during the joins. An existing one may have no quorum
  // until they end.
  const ports = switchSteps(request, first.node, places);
  const [early, late] = members.size === 0 ? [ports, []] : [[], ports];
  const health = healthStep(places, demo);
  return [
    ...ground,
    ...(members.has(first.node) ? [] : [bootstrapStep(first.node)]),
    ...(members.size === 0 ? [] : joining.flatMap(({ node }) => resetSteps(lab.view, node))),
    ...together([...tokens, ...early]),
    ...waves.flatMap((wave) => together(wave.map(({ node }) => joinStep(node)))),
    ...together([...late, workloadStep(request, places)]),
    ...healthAndPacketSteps(lab, places, demo, health),
    ...exampleSteps(lab, 'microovn.', places),
  ];
}

/**
 * A node that was removed by force keeps its old state, and its votes in OVN's databases. Those votes prove that its
 * data is this cluster's own, and MicroOVN moves it to a backup folder.
 */
function resetSteps(view: LabView | null, node: string): readonly Step[] {
  const kicks = view === null ? [] : kick(view, node, false);
  if (kicks.length === 0) return [];
  const reset = on(node, 'sh', '-c', `[ ! -e ${common}/state/cluster.crt ] || microovn cluster remove ${node} --force`);
  const title = `Reset ${node}, which was removed from the cluster`;
  return [commandsStep(`reset:${node}`, title, [[...kicks, reset, waitReady(node)]], { timeout: 120_000, explain })];
}

/** Waits for the daemons, which run before there is a cluster. */
export function readyStep(places: readonly Pick<OvnPlace, 'node'>[]): Step {
  const names = places.length === 1 ? `:${places[0]?.node}` : '';
  const chains = places.map(({ node }) => [waitReady(node)]);
  return commandsStep(`ready${names}`, 'Wait for the daemons', chains, {
    timeout: 65_000,
    asNodesStart: true,
    explain,
  });
}

/** Runs while the other nodes still start, so it has to wait for its own daemon. */
function bootstrapStep(node: string): Step {
  const chain = [waitReady(node), on(node, 'microovn', 'cluster', 'bootstrap')];
  return commandsStep('bootstrap', `Bootstrap on ${node}`, [chain], { timeout: 180_000, beside: true, explain });
}

const waitReady = (node: string): NodeCommand => on(node, 'microovn', 'waitready', '--timeout', '60');

/** @param retry an earlier token for this name may still exist */
export function tokenStep(peer: string, node: string, retry: boolean): CommandsStep {
  const chain = [...(retry ? [revokeToken(peer, node)] : []), addMember(peer, node)];
  return commandsStep(`add:${node}`, `Create a token for ${node}`, [chain], { timeout: 120_000, explain });
}

export function joinStep(node: string, undo?: readonly NodeCommand[]): CommandsStep {
  return commandsStep(`join:${node}`, `Join ${node}`, [[joinMember(node)]], {
    timeout: 120_000,
    explain,
    ...(undo === undefined ? {} : { undo }),
  });
}

/** With the setting `demo`, creates the logical switch ls0 with a port for each of these nodes. */
export function switchSteps(request: LabRequest, peer: string, places: readonly OvnPlace[]): readonly CommandsStep[] {
  if (!readSettings(request).demo) return [];
  const options = { timeout: 90_000, busy: hasNoLeader, explain };
  return [commandsStep('switch', 'Create the logical ports', [[logicalSwitch(peer, places)]], options)];
}

/** Prepares these nodes for workloads. With the setting `demo`, also gives each one a workload for its port on ls0. */
export function workloadStep(request: LabRequest, places: readonly OvnPlace[]): CommandsStep {
  const suffix = places.length === 1 ? `:${places[0]?.node}` : '';
  const { demo } = readSettings(request);
  const chains = places.map((place) => [
    integrationBridge(place, datapathOf(request), demo),
    ...(demo ? [on(place.node, 'workload-ports')] : []),
  ]);
  const [id, title] = demo ? ['demo', 'Connect the workload ports'] : ['mtu', 'Set the MTU for workloads'];
  return commandsStep(`${id}${suffix}`, title, chains, { timeout: 90_000, explain });
}

/** MicroOVN's daemon reads the election timer for new databases from its environment. */
export function nodeKind(request: LabRequest, image: string): NodeKind {
  return ovnNode(request, image, {
    MICROOVN_ELECTION_TIMER: String(readSettings(request).electionTimer),
  });
}

/**
 * The members in the cluster's own list. If all nodes are running and none has ever responded, there are none, because
 * nothing listens on a node before it is a member. If this is wrong, `cluster bootstrap` fails by itself. A node that
 * died during its join does not count: it leaves the cluster when it starts again, before its daemon is ready.
 * @throws LabError 'source/silent' if a node that has run before does not respond, since it may be a member
 */
export function membersOf({ found, view }: LabNow): ReadonlySet<string> {
  const ran = found.nodes.filter(({ state }) => state !== 'created').map(({ node }) => node);
  const silent = view?.nodes
    .filter(({ name, answers }) => ran.includes(name) && !answers.answers)
    .map(({ name }) => name);
  const hasJoined = (node: string) =>
    view?.databases.some(({ replicas }) => replicas.some((one) => one.node === node && one.kind !== 'none'));
  const isUnformed = view?.nodes.every(
    ({ name, state, answers }) =>
      state === 'running' && (answers.observedAt === null || (answers.answers && !hasJoined(name))),
  );
  if (silent !== undefined && silent.length > 0 && view?.members.length === 0 && isUnformed !== true) {
    throw new LabError(
      'source/silent',
      `${silent.join(', ')} did not respond, so it is unknown whether there is a cluster.`,
      {
        fix: `Restart ${silent.join(', ')}, then finish the lab.`,
      },
    );
  }
  return new Set((view?.members ?? []).filter(({ joining }) => joining !== true).map(({ name }) => name));
}
