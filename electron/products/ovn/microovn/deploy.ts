import { LabError } from '../../../../shared/errors.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import type { NodeCommand, Step, StepOf } from '../../../core/steps/step.ts';
import {
  imageAndNetworkSteps,
  nodesStep,
  listNodesToDeploy,
  getNodeAddresses,
  type NodeKind,
} from '../../../core/recipes/lab-objects.ts';
import { getDatapathType } from '../datapath.ts';
import { hasNoLeader } from '../health.ts';
import { buildOvnNodeKind, type OvnNodeAddresses, type OvnLab } from '../info.ts';
import { exampleNetworkSteps } from '../workloads/example.ts';
import { planHealthAndPacketSteps } from '../packet.ts';
import type { CurrentLabState } from '../../../core/recipes/lab.ts';
import { findReplica } from '../../../core/recipes/manual-promotion.ts';
import { commandsStep, nodeCommand, runConcurrently, withOwnTimeout } from '../../../core/recipes/commands.ts';
import {
  buildAddMemberCommand,
  buildMicroovnBridgeCommand,
  buildJoinCommand,
  buildMicroovnSwitchCommand,
  buildRevokeTokenCommand,
  buildMicroovnKickCommands,
} from './commands.ts';
import { explainMicroovnError } from './explain.ts';
import { microovnHealthStep } from './health.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { bootstrapOf, guided, joinOf } from '../../../core/steps/guide.ts';
import { buildTokenQuery, readMicroovnToken } from './token.ts';
import { createNoResponseError, listUnobservedNodes } from '../../../core/recipes/no-response.ts';

type CommandsStep = StepOf<'commands'>;

/** Returns the settings of a MicroOVN lab as typed values. `electionTimer` is in milliseconds. */
export function readMicroovnSettings({ settings }: LabRequest): {
  form: boolean;
  electionTimer: number;
  demo: boolean;
} {
  return {
    // A missing `form` setting counts as true, since older labs do not have it.
    form: settings['form'] !== false,
    electionTimer: Number(settings['electionTimer']),
    demo: settings['demo'] === true,
  };
}

/**
 * Plans the deploy of a MicroOVN lab, following MicroOVN's multi-node tutorial: a bootstrap on the seed node, then a
 * token and a join for each other node. The workload ports and the health checks follow. The seed node is node-1, or an
 * existing member if an incomplete lab is being finished. Existing members are not changed.
 */
export function planMicroovnDeploy(lab: OvnLab): readonly Step[] {
  const { request, subnets, image } = lab;
  const { form, demo } = readMicroovnSettings(request);
  const labNodes = listNodesToDeploy(lab).map((node) => getNodeAddresses(node, subnets));
  const nodeKind = microovnNodeKind(request, image);
  const infrastructureSteps = [
    ...imageAndNetworkSteps(request, subnets, 'microovn', nodeKind),
    nodesStep(request, labNodes, nodeKind),
    microovnReadyStep(labNodes),
  ];
  if (!form) return infrastructureSteps;
  const members = listMicroovnMembers(lab);
  const isNewCluster = members.size === 0;
  // Old tokens are deleted in the seed node's own replica, which a spare does not have.
  const isVoter = (node: string) => lab.view?.members.some(({ name, role }) => name === node && role === 'voter');
  const memberNodes = labNodes.filter(({ node }) => members.has(node));
  const seedNode = memberNodes.find(({ node }) => isVoter(node)) ?? memberNodes[0] ?? labNodes[0];
  if (seedNode === undefined) throw new LabError('internal', 'The lab has no nodes.');
  const joiningNodes = labNodes.filter(({ node }) => node !== seedNode.node && !members.has(node));
  // The first three members get the service `central` (OVN's databases) and the votes. They join in a first wave, and
  // the others in a second. The seed node counts as a member even before its bootstrap.
  const maxVoters = 3;
  const freeVoterSlots = Math.max(0, maxVoters - Math.max(1, members.size));
  const joinWaves = [joiningNodes.slice(0, freeVoterSlots), joiningNodes.slice(freeVoterSlots)];
  const tokenSteps = joiningNodes.map(({ node }) => microovnTokenStep(seedNode.node, node, !isNewCluster));
  // A new cluster gets its logical ports before the joins, so that ovn-northd processes the ports meanwhile. An
  // existing cluster gets them afterwards, because it may have no quorum until the joins are done.
  const portSteps = microovnSwitchSteps(request, seedNode.node, labNodes);
  const [portStepsBeforeJoins, portStepsAfterJoins] = isNewCluster ? [portSteps, []] : [[], portSteps];
  const healthStep = microovnHealthStep(labNodes, demo);
  return [
    ...infrastructureSteps,
    ...(members.has(seedNode.node) ? [] : [bootstrapStep(seedNode.node)]),
    ...(isNewCluster ? [] : joiningNodes.flatMap(({ node }) => resetSteps(lab.view, node))),
    ...runConcurrently([...tokenSteps, ...portStepsBeforeJoins]),
    ...joinWaves.flatMap((wave) => runConcurrently(wave.map(({ node }) => microovnJoinStep(node)))),
    ...runConcurrently([...portStepsAfterJoins, microovnWorkloadStep(request, labNodes)]),
    ...planHealthAndPacketSteps(lab, labNodes, demo, healthStep),
    ...exampleNetworkSteps(lab, 'microovn.', labNodes),
  ];
}

/**
 * Plans the reset of a node that was removed by force, before it joins again. Such a node still has its old state, and
 * its servers may still vote in OVN's databases. The step kicks those servers out (`cluster/kick`), and resets the
 * node, which moves its data to a backup folder. The step is only planned if the node's data belongs to this cluster:
 * it has servers to kick, or one with the cluster's id.
 */
function resetSteps(view: LabView | null, node: string): readonly Step[] {
  if (view === null) return [];
  const kickCommands = buildMicroovnKickCommands(view, node, /* leavesByItself */ false);
  const hasServerOfCluster = view.databases.some((database) => {
    const replica = findReplica(database, node);
    return replica?.clusterId != null && replica.foreign !== true;
  });
  if (kickCommands.length === 0 && !hasServerOfCluster) return [];
  // The daemon responds before it resets the node, and passes `waitready` meanwhile. In older images, its first reset
  // fails if it has to kill ovn-controller.
  const resetCommand = nodeCommand(
    node,
    'sh',
    '-c',
    `until microovn cluster list 2>&1 | grep -q 'not yet initialized'; do microovn cluster remove ${node} --force; sleep 1; done`,
  );
  const title = `Reset ${node}, which was removed from the cluster`;
  return [
    commandsStep(`reset:${node}`, title, [[...kickCommands, resetCommand, waitReadyCommand(node)]], {
      timeout: 120_000,
      explainFailure: explainMicroovnError,
    }),
  ];
}

/** A step that waits for the MicroOVN daemons of these nodes, which run even before there is a cluster. */
export function microovnReadyStep(labNodes: readonly Pick<OvnNodeAddresses, 'node'>[]): Step {
  const idSuffix = labNodes.length === 1 ? `:${labNodes[0]?.node}` : '';
  const chains = labNodes.map(({ node }) => [waitReadyCommand(node)]);
  return commandsStep(`ready${idSuffix}`, 'Wait for the daemons', chains, {
    timeout: 65_000,
    runsAsEachNodeStarts: true,
    explainFailure: explainMicroovnError,
  });
}

/**
 * A step that bootstraps the cluster. It runs while the other nodes are still starting, so it waits for its own node's
 * daemon.
 */
function bootstrapStep(node: string): Step {
  const guide = {
    ...bootstrapOf(node, 'bootstrap'),
    title: `Bootstrap ${node}`,
    explanation: `${node} creates the cluster, its certificates and OVN's two databases, and becomes the first member.`,
  };
  const chain = [waitReadyCommand(node), ...guided(guide, [nodeCommand(node, 'microovn', 'cluster', 'bootstrap')])];
  return commandsStep('bootstrap', `Bootstrap on ${node}`, [chain], {
    timeout: 180_000,
    runsWithPrevious: true,
    explainFailure: explainMicroovnError,
  });
}

const waitReadyCommand = (node: string): NodeCommand =>
  withOwnTimeout(nodeCommand(node, 'microovn', 'waitready', '--timeout', '60'));

/**
 * A step that creates a join token for `node`.
 * @param existingMember the node that issues the token
 * @param mayHaveOldToken whether an earlier token for this name may still exist
 */
export function microovnTokenStep(existingMember: string, node: string, mayHaveOldToken: boolean): CommandsStep {
  const revoke = buildRevokeTokenCommand(existingMember, node);
  const guide = {
    ...joinOf(node, 'add'),
    title: `Create a token for ${node}`,
    explanation: `${existingMember} prints a token that only ${node} can use, and only once.`,
    probe: buildTokenQuery(existingMember, node),
    readToken: readMicroovnToken,
    cleanUp: [revoke],
  };
  const chain = [...(mayHaveOldToken ? [revoke] : []), ...guided(guide, [buildAddMemberCommand(existingMember, node)])];
  return commandsStep(`add:${node}`, `Create a token for ${node}`, [chain], {
    timeout: 120_000,
    explainFailure: explainMicroovnError,
  });
}

export function microovnJoinStep(node: string, undo?: readonly NodeCommand[]): CommandsStep {
  const guide = {
    ...joinOf(node, 'join'),
    title: `Join ${node}`,
    explanation: `${node} shows its token to a member, becomes one too, and starts its part of OVN.`,
  };
  return commandsStep(`join:${node}`, guide.title, [guided(guide, [buildJoinCommand(node)])], {
    timeout: 120_000,
    explainFailure: explainMicroovnError,
    ...(undo === undefined ? {} : { undo }),
  });
}

/**
 * With the setting `demo`, returns the step that creates the logical switch ls0, with a port for each of these nodes.
 */
export function microovnSwitchSteps(
  request: LabRequest,
  existingMember: string,
  labNodes: readonly OvnNodeAddresses[],
): readonly CommandsStep[] {
  if (!readMicroovnSettings(request).demo) return [];
  const options = { timeout: 90_000, isTemporaryRefusal: hasNoLeader, explainFailure: explainMicroovnError };
  return [
    commandsStep(
      'switch',
      'Create the logical ports',
      [[buildMicroovnSwitchCommand(existingMember, labNodes)]],
      options,
    ),
  ];
}

/**
 * A step that prepares these nodes for workloads. With the setting `demo`, it also gives each node a workload for its
 * port on ls0.
 */
export function microovnWorkloadStep(request: LabRequest, labNodes: readonly OvnNodeAddresses[]): CommandsStep {
  const idSuffix = labNodes.length === 1 ? `:${labNodes[0]?.node}` : '';
  const { demo } = readMicroovnSettings(request);
  const chains = labNodes.map((labNode) => [
    buildMicroovnBridgeCommand(labNode, getDatapathType(request), demo),
    ...(demo ? [nodeCommand(labNode.node, 'workload-ports')] : []),
  ]);
  const [id, title] = demo ? ['demo', 'Connect the workload ports'] : ['mtu', 'Set the MTU for workloads'];
  return commandsStep(`${id}${idSuffix}`, title, chains, { timeout: 90_000, explainFailure: explainMicroovnError });
}

/**
 * Declares the container of a MicroOVN node. MicroOVN's daemon reads the election timer for new databases from its
 * environment.
 */
export function microovnNodeKind(request: LabRequest, image: string): NodeKind {
  return buildOvnNodeKind(request, image, {
    MICROOVN_ELECTION_TIMER: String(readMicroovnSettings(request).electionTimer),
  });
}

/**
 * Returns the names of the members in the cluster's own list. An entry that is still marked as `joining` does not
 * count. It is from a node that died during its join, and such a node leaves the cluster when it starts again.
 * @throws LabError 'source/silent' if it is unknown whether there is a cluster: no members are known, but a node that
 *   has run before does not respond, and may be one
 */
export function listMicroovnMembers({ resources, view }: CurrentLabState): ReadonlySet<string> {
  const startedNodes = resources.nodes.filter(({ state }) => state !== 'created').map(({ node }) => node);
  const unresponsiveNodes = (view?.nodes ?? [])
    .filter((node) => startedNodes.includes(node.name) && !isResponding(node))
    .map(({ name }) => name);
  if (unresponsiveNodes.length > 0 && view?.members.length === 0 && !seemsUnformed(view))
    throw createNoResponseError(view, unresponsiveNodes, 'whether there is a cluster');
  return new Set((view?.members ?? []).filter(({ joining }) => joining !== true).map(({ name }) => name));
}

/** A node's `answers` is the result of polling it: whether it responds now, and when it last did (`observedAt`). */
const isResponding = (node: LabView['nodes'][number]): boolean => node.answers.answers;

/**
 * Whether it is safe to assume that there is no cluster, even if some nodes do not respond. Every node must run, and
 * either report that it has no replica, or never have responded. No database listens before the join, so the latter is
 * normal for a node that is not a member. If the assumption is wrong, `cluster bootstrap` fails by itself.
 */
function seemsUnformed({ nodes, databases }: LabView): boolean {
  if (listUnobservedNodes({ nodes, databases }).length > 0) return false;
  const hasReplica = (node: string) =>
    databases.some(({ replicas }) => replicas.some((one) => one.node === node && one.kind !== 'none'));
  return nodes.every((node) => {
    const hasNeverResponded = node.answers.observedAt === null;
    return node.state === 'running' && (hasNeverResponded || (isResponding(node) && !hasReplica(node.name)));
  });
}
