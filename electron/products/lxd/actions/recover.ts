import type { LabView } from '../../../../shared/model/lab.ts';
import type { Step } from '../../../core/steps/step.ts';
import { getNodeAddresses } from '../../../core/recipes/lab-objects.ts';
import type { ActionRequest, NodeActionRequest } from '../../../core/recipes/lab.ts';
import { nodeAction, type RecipeAction } from '../../../core/recipes/recipe.ts';
import { forceParameter } from '../../../core/recipes/losses.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import { lxdAdminCommand, apiPort, lxdClientCommand, buildRemoveMemberCommand, waitReadyCommand } from '../commands.ts';
import type { LxdDialect } from '../dialect.ts';
import { describeMissingOnlineStatus } from '../health.ts';
import { withMembersNamedByNode, getMemberName } from '../members.ts';
import { confirmedClusterCommand, findDqliteDatabase, findDqliteQuorum, withUndoCommands } from './action-helpers.ts';
import { startLxdDaemon } from './daemon.ts';
import { checkRecoveryLossesStep } from './recovery-losses.ts';
import { recoveryInfo, assertRecoveryApplies } from '../../../core/recipes/recover-quorum.ts';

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
    listDeletedNodes: (lab) => listLostNodes(lab, lab.node),
    plan: (lab) => planRecovery(dialect, lab),
  });
}

/**
 * Plans the recovery on the chosen node, the survivor. The steps check what would be lost, stop the survivor's daemon,
 * make it the only voter, start it again, and remove the lost members. The same plan resumes an interrupted recovery.
 */
function planRecovery(dialect: LxdDialect, lab: NodeActionRequest): readonly Step[] {
  const { node } = lab;
  // An interrupted recovery has passed its checks already, and may have removed some of the lost members.
  const isResumed = lab.abandonedNodes !== undefined;
  if (!isResumed) assertRecoveryApplies(lab);
  const lostNodes = listLostNodes(lab, node);
  const removesContainers = lab.settings.containers === true && lostNodes.length > 0;
  const members = isResumed && lab.view !== null ? withMembersNamedByNode(lab.view).members : [];
  const canSkipRemovedMembers = members.length > 0;
  const needsRemoval = (lostNode: string) => !canSkipRemovedMembers || members.some(({ name }) => name === lostNode);
  return [
    ...(isResumed ? [] : [checkRecoveryLossesStep(dialect, lab, lostNodes)]),
    commandsStep('list-database', 'List the database members from local data', [
      [lxdAdminCommand(dialect, node, 'cluster', 'list-database')],
    ]),
    // Without a majority, the daemon ignores SIGTERM: it was still running after 60 s (LXD 5.0.2).
    commandsStep(
      'stop',
      `Stop the daemon of ${node}`,
      [
        [
          nodeCommand(node, 'sv', 'down', dialect.service),
          nodeCommand(node, 'sv', 'kill', dialect.service),
          nodeCommand(node, 'sv', '-w', '10', 'down', dialect.service),
        ],
      ],
      { ...withUndoCommands(startLxdDaemon(dialect, node)), undoesWithoutAsking: true },
    ),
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
    ...lostNodes
      .filter(needsRemoval)
      .map((lostNode) =>
        commandsStep(`remove:${lostNode}`, `Remove the lost member ${lostNode}`, [
          [buildRemoveMemberCommand(dialect, node, getMemberName(lab.view, lostNode), /* force */ true)],
        ]),
      ),
    {
      kind: 'wait',
      id: 'online',
      title: `Wait until ${node} leads and is Online`,
      node,
      timeout: 60_000,
      unmet: (view) => {
        const stillPresent = listStillPresent(view, lostNodes, lab);
        if (stillPresent.length > 0)
          return `${stillPresent.join(', ')} still ${stillPresent.length === 1 ? 'counts' : 'count'}`;
        const leader = findDqliteQuorum(view)?.leader ?? null;
        if (leader === node) return describeMissingOnlineStatus(view, node);
        return leader === null ? 'no leader yet' : `${leader} leads`;
      },
      exportedCommands: [lxdClientCommand(dialect, node, 'cluster', 'list')],
    },
    ...(removesContainers ? removeContainerSteps(lab, lostNodes) : []),
    commandsStep('after', 'List the members', [[lxdClientCommand(dialect, node, 'cluster', 'list')]]),
  ];
}

function removeContainerSteps(lab: ActionRequest, lostNodes: readonly string[]): readonly Step[] {
  const nodes = lostNodes.filter((lostNode) => lab.resources.nodes.some(({ node }) => node === lostNode));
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
    const addresses = Object.values(getNodeAddresses(lostNode, subnets).addressByRole).map(
      (host) => `${host}:${apiPort}`,
    );
    const isRaftServer = servers.some(({ address }) => addresses.includes(address));
    return isRaftServer || withMembersNamedByNode(view).members.some(({ name }) => name === lostNode);
  });
}

/**
 * Returns the nodes that the recovery gives up: those that are not running or whose replica does not respond. A resumed
 * recovery keeps the list of its first run.
 */
function listLostNodes(lab: ActionRequest, survivor: string): readonly string[] {
  const { resources, view, abandonedNodes: lostNodesOfFirstRun } = lab;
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
