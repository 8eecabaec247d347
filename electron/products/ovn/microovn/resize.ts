import { LabError } from '../../../../shared/errors.ts';
import { killChassisStep } from '../kill-chassis.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import { nodesStep, getNodeAddresses, requireView } from '../../../core/recipes/lab-objects.ts';
import { refuseRemovalThatLosesQuorum } from '../../../core/recipes/database-health.ts';
import { hasNoLeader, describeIncompleteOvnRemoval } from '../health.ts';
import type { CurrentLabState } from '../../../core/recipes/lab.ts';
import type { OvnLab } from '../info.ts';
import { planPacketStepAfterJoin } from '../packet.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import { buildMicroovnKickCommands, buildKickLeftoverServersCommands } from './commands.ts';
import {
  microovnWorkloadStep,
  microovnJoinStep,
  listMicroovnMembers,
  microovnNodeKind,
  readMicroovnSettings,
  microovnReadyStep,
  microovnSwitchSteps,
  microovnTokenStep,
} from './deploy.ts';
import { explainMicroovnError } from './explain.ts';
import { microovnJoinedStep } from './health.ts';
import { findUnreachableQuorum } from '../../../core/recipes/across-cuts.ts';
import type { RemovalRequest } from '../../../core/recipes/lab.ts';
import { needsForcedRemoval } from '../../../core/recipes/removal.ts';
import { getDemoPortName } from '../workloads/demo-ports.ts';
import { chassisOptionsStep } from '../chassis-options.ts';

/** Plans the addition of a node to a MicroOVN lab, with MicroOVN's own commands for the token and the join. */
export function planMicroovnAddMember(lab: OvnLab & { readonly node: string }): readonly Step[] {
  const { request, subnets, image, node } = lab;
  const { demo: hasDemoNetwork } = readMicroovnSettings(request);
  const nodeAddresses = getNodeAddresses(node, subnets);
  const peer = choosePeer(lab, node);
  const isAlreadyMember = listMicroovnMembers(lab).has(node);
  // An earlier attempt may have left a token for this name, which is revoked first.
  const mayHaveOldToken = lab.byHand === undefined;
  const rollbackCommands = [nodeCommand(peer, 'microovn', 'cluster', 'remove', node, '--force')];
  return [
    nodesStep(request, [nodeAddresses], microovnNodeKind(request, image)),
    microovnReadyStep([nodeAddresses]),
    ...(isAlreadyMember
      ? []
      : [microovnTokenStep(peer, node, mayHaveOldToken), microovnJoinStep(node, rollbackCommands)]),
    ...microovnSwitchSteps(request, peer, [nodeAddresses]),
    microovnWorkloadStep(request, [nodeAddresses]),
    chassisOptionsStep(lab, node, { programPrefix: 'microovn.' }),
    microovnJoinedStep(node, hasDemoNetwork),
    planPacketStepAfterJoin(nodeAddresses, getNodeAddresses(peer, subnets)),
  ];
}

/**
 * Plans the removal of a member: another member (the peer) removes it from the cluster, then its chassis and workload
 * port are deleted from OVN, and last its container is removed.
 *
 * The peer runs `microovn cluster remove`, with `--force` if the user forces the removal, or if the member is stopped
 * or too broken to leave. MicroOVN can then leave the member's Raft servers and chassis behind, so the plan removes
 * them with `cluster/kick` and `chassis-del`.
 * @throws LabError 'input/invalid' if a database would lose its quorum or its only replica
 */
export function planMicroovnRemoveMember(lab: OvnLab & RemovalRequest): readonly Step[] {
  const { request, node } = lab;
  const isForcedOrTooBroken = needsForcedRemoval(lab);
  const { demo: hasDemoNetwork } = readMicroovnSettings(request);
  const view = requireView(lab);
  const isRunning = lab.resources.nodes.some((found) => found.node === node && found.state === 'running');
  const usesForce = isForcedOrTooBroken || !isRunning;
  assertNotOnlyCentral(view, node, isRunning);
  // `cluster` is MicroOVN's own database. It keeps its quorum if another member takes over the vote, so it is not
  // checked then.
  const transfersVote = !usesForce && canTransferVote(view, node);
  refuseRemovalThatLosesQuorum(view, node, transfersVote ? ['nb', 'sb'] : ['cluster', 'nb', 'sb']);
  const peer = choosePeer(lab, node);
  const member = view.members.find(({ name }) => name === node);
  const removeCommand = nodeCommand(peer, 'microovn', 'cluster', 'remove', node, ...(usesForce ? ['--force'] : []));
  // Whether the member takes its own Raft servers out of the databases. A daemon that responds does so even with
  // `--force`. Otherwise they have to be kicked.
  const leavesByItself = !usesForce || (isRunning && member?.status === 'ONLINE');
  const leaveCommands = [
    // A leftover is a server that was replaced, but is still listed as a voter. It never votes, so with it the removal
    // could cost the majority.
    ...buildKickLeftoverServersCommands(view),
    ...buildMicroovnKickCommands(view, node, leavesByItself),
    ...(member === undefined ? [] : [removeCommand]),
  ];
  const cleanupCommands = [
    ...(usesForce ? [nodeCommand(peer, 'microovn.ovn-sbctl', '--timeout=20', '--if-exists', 'chassis-del', node)] : []),
    ...(hasDemoNetwork
      ? [nodeCommand(peer, 'microovn.ovn-nbctl', '--timeout=20', '--if-exists', 'lsp-del', getDemoPortName(node))]
      : []),
  ];
  const remainingNodes = lab.resources.nodes.map((found) => found.node).filter((name) => name !== node);
  // If the node runs but does not leave by itself, its ovn-controller would register the chassis again after
  // `chassis-del`.
  const mustKillChassis = isRunning && !leavesByItself;
  return [
    ...buildLeaveSteps(node, { leaveCommands, cleanupCommands, mustKillChassis }),
    {
      kind: 'remove-nodes',
      id: `remove:${node}`,
      title: `Remove the container of ${node}`,
      timeout: 60_000,
      nodes: [node],
    },
    waitUntilRemovedStep(remainingNodes, node),
  ];
}

/**
 * Builds the steps that take a node out of the cluster (`leaveCommands`), and then delete its chassis and port from OVN
 * (`cleanupCommands`). That is one step, unless the node's ovn-controller must be killed in between.
 */
function buildLeaveSteps(
  node: string,
  {
    leaveCommands,
    cleanupCommands,
    mustKillChassis,
  }: {
    readonly leaveCommands: readonly NodeCommand[];
    readonly cleanupCommands: readonly NodeCommand[];
    readonly mustKillChassis: boolean;
  },
): readonly Step[] {
  const stepIfAnyCommands = (id: string, title: string, chain: readonly NodeCommand[]) =>
    chain.length === 0
      ? []
      : [
          commandsStep(`${id}:${node}`, title, [chain], {
            timeout: 90_000,
            isTemporaryRefusal: hasNoLeader,
            explainFailure: explainMicroovnError,
          }),
        ];
  if (!mustKillChassis)
    return stepIfAnyCommands('leave', `Remove ${node} from the cluster`, [...leaveCommands, ...cleanupCommands]);
  return [
    ...stepIfAnyCommands('leave', `Remove ${node} from the cluster`, leaveCommands),
    killChassisStep(node),
    ...stepIfAnyCommands('forget', `Remove ${node} from OVN`, cleanupCommands),
  ];
}

/**
 * Refuses to remove the only member with the service `central`. MicroOVN itself would only log a warning, and continue
 * without OVN's databases.
 */
function assertNotOnlyCentral({ nodes }: LabView, node: string, isRunning: boolean): void {
  const [centralNode, secondCentralNode] = nodes
    .filter(({ services }) => services.includes('central'))
    .map(({ name }) => name);
  const otherNode = nodes.find(({ name }) => name !== node);
  const isOnlyCentral = centralNode === node && secondCentralNode === undefined;
  if (!isOnlyCentral || otherNode === undefined) return;
  throw new LabError('input/invalid', `${node} has the only copy of OVN NB and OVN SB.`, {
    field: 'node',
    fix: `${isRunning ? 'First' : `Start ${node}, then`} run \`microovn enable central\` on another node, e.g. on ${otherNode.name}.`,
  });
}

/** Whether MicroOVN will transfer this member's vote in the cluster database to another member before it removes it. */
function canTransferVote(view: LabView, node: string): boolean {
  const cluster = view.databases.find(({ id }) => id === 'cluster');
  const hasOnlinePeer = view.members.some(({ name, status }) => name !== node && status === 'ONLINE');
  return hasOnlinePeer && cluster !== undefined && getQuorum(cluster).state === 'quorum';
}

/** A step that waits until `node` is gone from the members, the databases and the list of chassis. */
function waitUntilRemovedStep(remainingNodes: readonly string[], node: string): Step {
  return {
    kind: 'wait',
    id: `without:${node}`,
    title: `Wait until no database lists ${node}`,
    timeout: 60_000,
    unmet: (view) => describeIncompleteOvnRemoval(view, node),
    exportedCommands: remainingNodes.map((name) => nodeCommand(name, 'microovn', 'waitready', '--timeout', '60')),
  };
}

/**
 * Chooses the peer: the member that runs the commands to add or remove `node`. Cluster commands only work on a member
 * that is ONLINE and not cut off. Some also use local sockets, so a member with replicas of all databases is preferred.
 */
function choosePeer({ resources, view }: CurrentLabState, node: string): string {
  const rank = (name: string) => {
    const canReachQuorum = findUnreachableQuorum(view, name) === undefined;
    const nodeView = view?.nodes.find((one) => one.name === name);
    const member = view?.members.find((one) => one.name === name);
    // In order of importance. They become the bits of the rank, so each criterion outweighs all later ones together.
    const criteria = [
      canReachQuorum,
      member?.status === 'ONLINE',
      nodeView?.cut !== true,
      member?.role === 'voter' || member?.role === 'stand-by',
      nodeView?.services.includes('central') === true,
    ];
    return criteria.reduce((sum, isMet) => sum * 2 + Number(isMet), 0);
  };
  const runningNodes = resources.nodes
    .filter((one) => one.state === 'running' && one.node !== node)
    .map((one) => one.node);
  const [peer] = runningNodes.toSorted((a, b) => rank(b) - rank(a));
  if (peer === undefined) throw new LabError('node/not-running', 'No other node is running.');
  return peer;
}
