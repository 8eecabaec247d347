import type { LabView } from '../../../../shared/model/lab.ts';
import type { Step } from '../../../core/steps/step.ts';
import { getNodeAddresses } from '../../../core/recipes/lab-objects.ts';
import type { ActionRequest, NodeActionRequest } from '../../../core/recipes/lab.ts';
import { nodeAction, type RecipeAction } from '../../../core/recipes/recipe.ts';
import { forceParameter } from '../../../core/recipes/losses.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { lxdAdminCommand, lxdClientCommand, buildRemoveMemberCommand, waitReadyCommand } from '../commands.ts';
import { daemonCommand, getLabDialect, type LxdLabDialect } from '../daemon-commands.ts';
import type { LxdDialect } from '../dialect.ts';
import { describeMissingOnlineStatus } from '../health.ts';
import { withMembersNamedByNode, getMemberName } from '../members.ts';
import { confirmedClusterCommand, findDqliteDatabase, findDqliteQuorum, withUndoCommands } from './action-helpers.ts';
import { startLxdDaemon } from './daemon.ts';
import { checkRecoveryLossesStep } from './recovery-losses.ts';
import { recoveryInfo, assertRecoveryApplies } from '../../../core/recipes/recover-quorum.ts';
import { parseRaftHost } from '../../../engines/nodes/addresses.ts';

/**
 * Returns the action that recovers a cluster which has permanently lost a majority of its voters, as LXD's
 * documentation describes: `recover-from-quorum-loss` makes the chosen node the only voter, and the lost members are
 * then removed by force.
 */
export function recoverLxdQuorumAction(dialect: LxdDialect): RecipeAction {
  return nodeAction({
    info: {
      ...recoveryInfo,
      parameters: [
        {
          key: 'containers',
          title: 'Remove the lost nodes',
          help: 'Also removes the containers of the lost members. If you keep them and start them later, they form a second cluster.',
          type: 'boolean',
          default: true,
        },
        forceParameter,
      ],
      loses:
        'The lost members. Their instances and volumes, and writes that had not reached this node, are only given up with Force.',
    },
    listDeletedNodes: (request) => listLostNodes(request, request.node),
    plan: (request) => planRecovery(getLabDialect(dialect, request), request),
  });
}

/**
 * Plans the recovery on the chosen node, the survivor. The steps check what would be lost, stop the survivor's daemon,
 * make it the only voter, start it again, and remove the lost members. The same plan resumes an interrupted recovery.
 */
function planRecovery(dialect: LxdLabDialect, request: NodeActionRequest): readonly Step[] {
  const { node } = request;
  // `abandonedNodes` is only set if an earlier run of this action was interrupted after it had passed its checks. It
  // lists the nodes that this earlier run gave up as lost.
  const isResumed = request.abandonedNodes !== undefined;
  if (!isResumed) assertRecoveryApplies(request);
  const lostNodes = listLostNodes(request, node);
  const removesContainers = request.settings.containers === true && lostNodes.length > 0;
  const nodesToRemove = isResumed ? omitRemovedMembers(lostNodes, request.view) : lostNodes;
  return [
    ...(isResumed ? [] : [checkRecoveryLossesStep(dialect, request, lostNodes)]),
    commandsStep('list-database', 'List the database members from local data', [
      [lxdAdminCommand(dialect, node, 'cluster', 'list-database')],
    ]),
    killDaemonStep(dialect, node),
    commandsStep('recover', `Make ${node} the only voter`, [
      [confirmedClusterCommand(dialect, node, 'recover-from-quorum-loss')],
    ]),
    // The timeout is long because a starting daemon contacts all other members in turn, and each lost one whose address
    // is gone takes up to 20 s (Incus 6.0.4).
    commandsStep(
      'start',
      `Start the daemon of ${node}`,
      [[...startLxdDaemon(dialect, node), waitReadyCommand(dialect, node, /* timeoutSeconds */ 200)]],
      // From this step on, the recovery cannot be rolled back.
      { timeout: 210_000, irreversible: {} },
    ),
    commandsStep('list', 'List the members, which still include the lost ones', [
      [lxdClientCommand(dialect, node, 'cluster', 'list')],
    ]),
    ...nodesToRemove.map((lostNode) =>
      commandsStep(`remove:${lostNode}`, `Remove the lost member ${lostNode}`, [
        [buildRemoveMemberCommand(dialect, node, getMemberName(request.view, lostNode), /* force */ true)],
      ]),
    ),
    {
      kind: 'wait',
      id: 'online',
      title: `Wait until ${node} leads and is Online`,
      node,
      timeout: 60_000,
      unmet: (view) => describeUnfinishedRecovery(view, lostNodes, request),
      exportedCommands: [lxdClientCommand(dialect, node, 'cluster', 'list')],
    },
    ...(removesContainers ? removeContainerSteps(request, lostNodes) : []),
    commandsStep('after', 'List the members', [[lxdClientCommand(dialect, node, 'cluster', 'list')]]),
  ];
}

/**
 * Leaves out the lost nodes that an interrupted recovery has already removed from the cluster. If no members are known,
 * e.g. because the daemon is stopped, none is left out.
 */
function omitRemovedMembers(lostNodes: readonly string[], view: LabView | null): readonly string[] {
  const members = view === null ? [] : withMembersNamedByNode(view).members;
  if (members.length === 0) return lostNodes;
  return lostNodes.filter((lostNode) => members.some(({ name }) => name === lostNode));
}

/**
 * Returns the step that stops the survivor's daemon: it requests the stop, kills the daemon, and waits
 * until it has exited. The kill is needed because a daemon without a majority ignores SIGTERM: it was still running
 * after 60 s (LXD 5.0.2). If the run is rolled back, the daemon is started again.
 */
function killDaemonStep(dialect: LxdLabDialect, node: string): Step {
  return commandsStep(
    'stop',
    `Stop the daemon of ${node}`,
    [
      [
        daemonCommand(dialect, node, 'requestStop'),
        daemonCommand(dialect, node, 'kill'),
        daemonCommand(dialect, node, 'stop'),
      ],
    ],
    { ...withUndoCommands(startLxdDaemon(dialect, node)), undoesWithoutAsking: true },
  );
}

/**
 * Returns null once the lost nodes have left the cluster and the survivor leads and is Online, or else what is missing.
 */
function describeUnfinishedRecovery(
  view: LabView,
  lostNodes: readonly string[],
  request: NodeActionRequest,
): string | null {
  const stillPresent = listStillPresent(view, lostNodes, request);
  if (stillPresent.length > 0)
    return `${stillPresent.join(', ')} still ${stillPresent.length === 1 ? 'counts' : 'count'}`;
  const leader = findDqliteQuorum(view)?.leader ?? null;
  if (leader === request.node) return describeMissingOnlineStatus(view, request.node);
  return leader === null ? 'no leader yet' : `${leader} leads`;
}

/** Returns the step that removes the containers of the lost nodes, or no step if none of them exists any more. */
function removeContainerSteps(request: ActionRequest, lostNodes: readonly string[]): readonly Step[] {
  const nodes = lostNodes.filter((lostNode) => request.resources.nodes.some(({ node }) => node === lostNode));
  if (nodes.length === 0) return [];
  return [
    {
      kind: 'remove-nodes',
      id: 'containers',
      title: 'Remove the containers of the lost members',
      timeout: 60_000,
      nodes,
    },
  ];
}

/**
 * Returns the lost nodes that are still members or Raft servers. A server whose container is gone can only be
 * recognised by its address.
 */
function listStillPresent(view: LabView, lostNodes: readonly string[], { subnets }: ActionRequest): readonly string[] {
  const servers =
    findDqliteDatabase(view)?.replicas.flatMap((replica) => (replica.answers ? replica.servers : [])) ?? [];
  return lostNodes.filter((lostNode) => {
    const hosts = Object.values(getNodeAddresses(lostNode, subnets).addressByRole);
    const isRaftServer = servers.some(({ address }) => hosts.includes(parseRaftHost(address)));
    return isRaftServer || withMembersNamedByNode(view).members.some(({ name }) => name === lostNode);
  });
}

/**
 * Returns the nodes that the recovery gives up: those that are not running or whose replica does not respond. A resumed
 * recovery keeps the list of its first run.
 */
function listLostNodes(request: ActionRequest, survivor: string): readonly string[] {
  const { resources, view, abandonedNodes: lostNodesOfFirstRun } = request;
  if (lostNodesOfFirstRun !== undefined) return lostNodesOfFirstRun;
  const responsiveNodes = new Set(
    findDqliteDatabase(view)
      ?.replicas.filter(({ answers }) => answers)
      .map(({ node }) => node),
  );
  const runningNodes = new Set(resources.nodes.filter(({ state }) => state === 'running').map(({ node }) => node));
  const members = view === null ? [] : withMembersNamedByNode(view).members;
  const allNodes = new Set([...members.map(({ name }) => name), ...resources.nodes.map(({ node }) => node)]);
  return [...allNodes]
    .filter((node) => node !== survivor && !(runningNodes.has(node) && responsiveNodes.has(node)))
    .toSorted();
}
