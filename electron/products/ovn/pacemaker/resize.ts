import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Step } from '../../../core/steps/step.ts';
import { killChassisStep } from '../kill-chassis.ts';
import { corosyncMembership } from './observe/membership.ts';
import {
  refuseRemovalThatLosesQuorum,
  describeMembershipMismatch,
  checkVoterRemoved,
} from '../../../core/recipes/database-health.ts';
import { nodesStep, getNodeAddresses, requireView } from '../../../core/recipes/lab-objects.ts';
import { getRemovalConsent, noConsent } from '../../../core/recipes/losses.ts';
import type { CurrentLabState, JoinRequest } from '../../../core/recipes/lab.ts';
import type { OvnLab } from '../info.ts';
import { planPacketStepAfterJoin } from '../packet.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import { balancerNode, editHaproxyServersStep, excludeBalancer, assertBalancerRunning } from './balancer.ts';
import { buildForgetNodeCommand, ovndbResource, pcs } from './commands.ts';
import {
  pcsAuthSteps,
  pacemakerJoinStep,
  copyCorosyncConfSteps,
  startPacemakerStep,
  listNodesWithoutCorosyncConf,
} from './cluster.ts';
import { startOvnClientsStep, listCorosyncNodes } from './deploy.ts';
import { pacemakerHealthStep, describeUnsyncedServers, describeMissingPromotion } from './health.ts';
import { pacemakerSwitchoverGuardSteps } from './switchover-guard.ts';
import { pacemakerMember } from './nodes.ts';
import { getPacemakerSettings } from './settings.ts';
import { backupEraseGuardSteps, staleTakeoverGuardSteps } from './takeover.ts';
import { assertClusterStateKnown } from './unresponsive.ts';
import { assertCanIssueCertificate, assertNotCertificateAuthority, pacemakerTlsSteps } from './tls.ts';
import { sortByConnectivity } from '../../../core/recipes/across-cuts.ts';
import type { RemovalRequest } from '../../../core/recipes/lab.ts';
import { needsForcedRemoval } from '../../../core/recipes/removal.ts';
import { getDemoPortName } from '../workloads/demo-ports.ts';
import { chassisOptionsStep } from '../chassis-options.ts';
import { quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import { getObservedSettings } from './observed-settings.ts';

/**
 * Plans the addition of a node to a running cluster. The plan starts the node, joins it to the cluster, adds it to
 * HAProxy if there is one, and starts OVN's daemons.
 * For the join, an existing member (the peer) runs `pcs cluster node add`, which changes Corosync's configuration on
 * all nodes. That command is skipped if an interrupted run has already added the node to the configuration.
 */
export function planPacemakerAddNode(lab: OvnLab & JoinRequest): readonly Step[] {
  const { request, subnets, node } = lab;
  const settings = getObservedSettings(lab);
  assertCanIssueCertificate(getPacemakerSettings(request), settings, node);
  const labNode = getNodeAddresses(node, subnets);
  assertBalancerRunning(request, lab.resources);
  const corosyncNodes = listCorosyncNodes(lab);
  // Until the user has formed a cluster, a new node is only prepared like the others.
  if (!settings.formsCluster && corosyncNodes.size === 0)
    return [
      nodesStep(request, [labNode], pacemakerMember(lab)),
      ...pacemakerTlsSteps(settings, [labNode], /* isNewCluster */ false),
      ...planBalancerUpdate(lab, `Add ${node} to HAProxy`, [...listOtherNodes(lab), node].toSorted()),
      startOvnClientsStep(lab, [labNode], settings),
    ];
  const peer = choosePacemakerPeer(lab, corosyncNodes, node);
  assertMembersReachable(lab, corosyncNodes, node);
  const membersAfterJoin = [...new Set([...corosyncNodes, node])].toSorted();
  const planJoin = (): readonly Step[] => [
    ...pcsAuthSteps(peer, [labNode], { isByHand: lab.byHand !== undefined }),
    {
      ...pacemakerJoinStep(peer, labNode),
      undo: [
        pcs(peer, 'cluster node remove', node, '--force', '--skip-offline'),
        ...listConnectedMembers(lab, corosyncNodes, node).map((executingNode) =>
          buildForgetNodeCommand(executingNode, node),
        ),
      ],
    },
  ];
  // After an interrupted join, the others already list the node. It only needs their configuration, and to start.
  const planRestOfJoin = (): readonly Step[] => [
    ...copyCorosyncConfSteps(peer, listNodesWithoutCorosyncConf(lab, corosyncNodes)),
    startPacemakerStep([node]),
  ];
  const clientSteps = [
    ...planBalancerUpdate(lab, `Add ${node} to HAProxy`, membersAfterJoin, {
      serversOnRollback: [...corosyncNodes].toSorted(),
    }),
    startOvnClientsStep(lab, [labNode], settings),
  ];
  // As in a lab that is formed by hand, the user only types what concerns Pacemaker, so the rest comes first.
  const isByHand = lab.isStepByStep === true || lab.byHand !== undefined;
  const [stepsBeforeJoin, stepsAfterJoin] = isByHand ? [clientSteps, []] : [[], clientSteps];
  return [
    // A Pacemaker constraint outlives the removal of its node, so it could promote the new, empty node of the same
    // name. The guard checks for that, and cannot be overridden here, because adding a node has no `force`.
    ...staleTakeoverGuardSteps(lab.view, [node], noConsent),
    nodesStep(request, [labNode], pacemakerMember(lab)),
    ...(corosyncNodes.has(node) ? [] : pacemakerTlsSteps(settings, [labNode], /* isNewCluster */ false)),
    ...stepsBeforeJoin,
    ...(corosyncNodes.has(node) ? planRestOfJoin() : planJoin()),
    ...stepsAfterJoin,
    // A cluster that the user has formed may have no databases to wait for.
    ...(hasDatabaseResource(lab) ? planChassisChecks(lab, peer, membersAfterJoin) : []),
  ];
}

/** Whether Pacemaker manages OVN's databases. That is only in doubt if the user forms the cluster. */
const hasDatabaseResource = ({ request, view }: OvnLab): boolean =>
  getPacemakerSettings(request).formsCluster ||
  view?.entities?.entities.some(({ name }) => name === ovndbResource) === true;

/** Plans the last steps of an addition: the new chassis gets its options, and is tested with a packet. */
function planChassisChecks(
  lab: OvnLab & { readonly node: string },
  peer: string,
  membersAfterJoin: readonly string[],
): readonly Step[] {
  const { request, subnets, node } = lab;
  return [
    chassisOptionsStep(lab, node),
    pacemakerHealthStep(membersAfterJoin, getPacemakerSettings(request).demo),
    planPacketStepAfterJoin(getNodeAddresses(node, subnets), getNodeAddresses(peer, subnets)),
  ];
}

/** Lists the nodes of a lab, except the balancer and the node that is added or removed. */
const listOtherNodes = ({ resources, node }: OvnLab & { readonly node: string }): readonly string[] =>
  excludeBalancer(resources)
    .nodes.map((one) => one.node)
    .filter((name) => name !== node);

/** Plans the reload of HAProxy with these nodes as its servers, if the lab has a load balancer. */
function planBalancerUpdate(
  lab: OvnLab,
  title: string,
  servers: readonly string[],
  rollback: { readonly serversOnRollback?: readonly string[] } = {},
): readonly Step[] {
  if (!getPacemakerSettings(lab.request).hasLoadBalancer) return [];
  return [editHaproxyServersStep(title, servers, lab, rollback.serversOnRollback)];
}

const removeContainerStep = (node: string): Step => ({
  kind: 'remove-nodes',
  id: `remove:${node}`,
  title: `Remove the container of ${node}`,
  timeout: 60_000,
  nodes: [node],
});

/**
 * Checks that every member is reachable, because `pcs cluster node add` has to change Corosync's configuration on all
 * of them.
 */
function assertMembersReachable(
  { request, resources, view }: OvnLab,
  corosyncNodes: ReadonlySet<string>,
  joiningNode: string,
): void {
  const isReachable = (member: string) =>
    resources.nodes.some(({ node: name, state }) => name === member && state === 'running') &&
    view?.nodes.find(({ name }) => name === member)?.cut !== true;
  const unreachableMember = [...corosyncNodes].find((member) => member !== joiningNode && !isReachable(member));
  if (unreachableMember === undefined) return;
  throw new LabError('input/invalid', `No node can join, because pcs cannot reach ${unreachableMember}.`, {
    field: 'node',
    fix: `Bring ${unreachableMember} back first, or remove it: ${quoteRemedy(request.name, { do: 'remove-member', node: unreachableMember })}`,
  });
}

/**
 * Plans the removal of a node. After the guard, another member (the peer) runs `pcs cluster node remove`, which also
 * deletes the cluster's files on the node. Then the node is deleted from Pacemaker's memory, HAProxy's configuration
 * and OVN's databases. The container is removed last, so that an interrupted removal is visible and can be repeated.
 * @throws LabError 'input/invalid' if the node is the load balancer or the certificate authority, or if the cluster
 *   would lose its quorum
 */
export function planPacemakerRemoveNode(lab: OvnLab & RemovalRequest): readonly Step[] {
  const { request, node } = lab;
  const force = needsForcedRemoval(lab);
  if (node === balancerNode)
    throw new LabError(
      'input/invalid',
      `All clients and backups of ${request.name} connect through the ${balancerNode}.`,
      {
        field: 'node',
        fix: `Remove a member, or destroy ${request.name}.`,
      },
    );
  assertBalancerRunning(request, lab.resources);
  const view = requireView(lab);
  assertClusterStateKnown(lab);
  const corosyncNodes = listCorosyncNodes(lab);
  const isRunning = lab.resources.nodes.some((one) => one.node === node && one.state === 'running');
  const forceArgs = force || !isRunning ? ['--force', '--skip-offline'] : [];
  // A node is no member if it never joined, or if an interrupted removal has already taken it out.
  const isMember = corosyncNodes.has(node);
  const isLastNode = excludeBalancer(lab.resources).nodes.length <= 1;
  // The check also refuses to remove a lab's only node, whether or not that is a member.
  if (isMember || isLastNode) refuseRemovalThatLosesQuorum(view, node, ['corosync']);
  const settings = getPacemakerSettings(request);
  assertNotCertificateAuthority(settings, node);
  if (!settings.formsCluster && corosyncNodes.size === 0)
    return [...planBalancerUpdate(lab, `Remove ${node} from HAProxy`, listOtherNodes(lab)), removeContainerStep(node)];
  const peer = choosePacemakerPeer(lab, corosyncNodes, node);
  const remainingMembers = [...corosyncNodes].filter((name) => name !== node);
  return [
    ...pacemakerSwitchoverGuardSteps(view, { from: node }, getRemovalConsent(lab)),
    ...backupEraseGuardSteps(view, [node], getRemovalConsent(lab)),
    ...(isMember
      ? [
          commandsStep(
            `leave:${node}`,
            `Remove ${node} from the cluster`,
            [[pcs(peer, 'cluster node remove', node, ...forceArgs)]],
            { timeout: 120_000 },
          ),
        ]
      : []),
    ...(isRunning ? [killChassisStep(node)] : []),
    commandsStep(
      `forget-member:${node}`,
      `Remove ${node} from Pacemaker's memory`,
      listConnectedMembers(lab, corosyncNodes, node).map((executingNode) => [
        buildForgetNodeCommand(executingNode, node),
      ]),
      { note: 'The request of pcs can get lost. Then the node would come back.' },
    ),
    ...planBalancerUpdate(lab, `Remove ${node} from HAProxy`, remainingMembers.toSorted()),
    ...(hasDatabaseResource(lab) ? planChassisRemoval(lab, peer, remainingMembers) : []),
    removeContainerStep(node),
  ];
}

/** Plans the wait until the databases work without a removed node, and the deletion of its chassis and port. */
function planChassisRemoval(
  { request, node }: OvnLab & RemovalRequest,
  peer: string,
  remainingMembers: readonly string[],
): readonly Step[] {
  const settings = getPacemakerSettings(request);
  return [
    {
      kind: 'wait',
      id: `without:${node}`,
      title: `Wait until the cluster no longer counts ${node}`,
      timeout: 60_000,
      unmet: (latestView) => describeIncompleteRemoval(latestView, node, remainingMembers),
      exportedCommands: [nodeCommand(peer, 'crm_resource', '--wait', '--timeout=60')],
    },
    commandsStep(`forget:${node}`, `Remove ${node} from OVN`, [
      [
        nodeCommand(peer, 'ovn-sbctl', '--timeout=20', '--if-exists', 'chassis-del', node),
        // In a lab with the demo network, each node has a logical port.
        ...(settings.demo
          ? [nodeCommand(peer, 'ovn-nbctl', '--timeout=20', '--if-exists', 'lsp-del', getDemoPortName(node))]
          : []),
      ],
    ]),
  ];
}

/**
 * Returns what the removal is still missing, or null if it is complete. It is complete once the cluster has dropped the
 * node, the databases are promoted on another node, and the servers of the online members are in sync.
 */
function describeIncompleteRemoval(view: LabView, node: string, remainingMembers: readonly string[]): string | null {
  // Only Corosync is checked, because the node keeps its replicas of the databases until its container is removed.
  const voterProblem = checkVoterRemoved(
    { ...view, databases: view.databases.filter(({ id }) => id === corosyncMembership.id) },
    node,
  );
  if (voterProblem !== null) return voterProblem;
  const onlineMembers = view.members.filter(
    ({ name, status }) => remainingMembers.includes(name) && status === 'online',
  );
  return (
    describeMembershipMismatch(view, remainingMembers) ??
    describeMissingPromotion(view) ??
    describeUnsyncedServers(
      view,
      onlineMembers.map(({ name }) => name),
    )
  );
}

/**
 * Lists the connected members on which Pacemaker runs, so that commands there reach the cluster. Without a view, it
 * lists all running members.
 */
function listConnectedMembers(
  { resources, view }: CurrentLabState,
  corosyncNodes: ReadonlySet<string>,
  excludedNode: string,
): readonly string[] {
  const runningMembers = resources.nodes
    .filter((one) => one.state === 'running' && one.node !== excludedNode && corosyncNodes.has(one.node))
    .map((one) => one.node)
    .toSorted();
  if (view === null) return runningMembers;
  return runningMembers.filter((name) =>
    view.nodes.some((node) => node.name === name && node.services.includes('pacemaker') && !node.cut),
  );
}

/**
 * Chooses a node on which commands for the whole cluster can run.
 * @throws LabError 'node/not-running' if there is none, 'source/silent' if that is unknown
 */
export function choosePacemakerPeer(
  lab: CurrentLabState,
  corosyncNodes: ReadonlySet<string>,
  excludedNode: string,
): string {
  assertClusterStateKnown(lab);
  const [peer] = sortByConnectivity(lab.view, listConnectedMembers(lab, corosyncNodes, excludedNode));
  const excludedNodeExists = lab.resources.nodes.some(({ node }) => node === excludedNode);
  if (peer === undefined)
    throw new LabError(
      'node/not-running',
      `Pacemaker does not run on any ${excludedNodeExists ? 'other ' : ''}connected node.`,
      { fix: 'Start the cluster on a node.' },
    );
  return peer;
}
