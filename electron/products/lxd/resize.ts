import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import { labelKeys } from '../../engines/labels.ts';
import type { NodeCommand, Step } from '../../core/steps/step.ts';
import { refuseRemovalThatLosesQuorum, checkVoterRemoved } from '../../core/recipes/database-health.ts';
import { nodesStep, getNodeAddresses, requireView } from '../../core/recipes/lab-objects.ts';
import type { LabContext, CurrentLabState } from '../../core/recipes/lab.ts';
import { commandsStep } from '../../core/recipes/commands.ts';
import { retryOnLeaderLoss } from './retry.ts';
import {
  lxdClientCommand,
  buildDeletePendingJoinCommand,
  buildRemoveRaftServerCommand,
  isDatabaseLocked,
  buildRemoveMemberCommand,
} from './commands.ts';
import {
  resetUnjoinedStep,
  lxdJoinSteps,
  listLxdMemberNodes,
  choosePeerMember,
  daemonsReadyStep,
  standaloneServerSteps,
} from './deploy.ts';
import type { LxdLabDialect } from './daemon-commands.ts';
import { createLxdErrorExplainer } from './explain.ts';
import { getJoinTemplateForAddedNode } from './fill-preseed.ts';
import { memberJoinedStep, memberOnlineStep } from './health.ts';
import { withMembersNamedByNode, getMemberName, listNodesServingApi, withBlockedVoters } from './members.ts';
import { buildLxdNodeKind } from './nodes.ts';
import { listNodesAwaitingUpgrade, planLastOutdatedRemoval } from './remove-last-outdated.ts';
import { readLxdSettings } from './settings.ts';
import { guardLocalData } from './local-data.ts';
import type { JoinRequest, RemovalRequest } from '../../core/recipes/lab.ts';
import { needsForcedRemoval } from '../../core/recipes/removal.ts';
import { clientAddressStep, memberConfigStep } from './member-config.ts';
import {
  buildDeleteTinyImageCommand,
  buildImportTinyImageCommand,
  hasOnlyCopyOfTinyImage,
  importTinyImageStep,
} from './tiny-image.ts';
import { failureDomainSteps } from './zones.ts';
import { noZone } from '../../../shared/model/zone-layout.ts';

/**
 * Plans adding a node to an LXD or Incus lab: creates its container and joins it with a token. In a lab that does not
 * form a cluster, the node only starts. In a retry, the node may already exist, and may even have joined.
 */
export function planLxdMemberAddition(dialect: LxdLabDialect, lab: LabContext & JoinRequest): readonly Step[] {
  const { request, subnets, image, node, zone = noZone } = lab;
  const settings = readLxdSettings(dialect, request);
  const addresses = getNodeAddresses(node, subnets);
  const members = listLxdMemberNodes(lab);
  const nodeTemplate = { ...buildLxdNodeKind(request, image), labels: { [labelKeys.isAddedLater]: 'yes' } };
  const createNodeStep = nodesStep(request, [addresses], nodeTemplate);
  const isLabWithoutCluster = !settings.formsCluster && members.size === 0;
  if (isLabWithoutCluster) return [createNodeStep, ...standaloneServerSteps(dialect, [addresses], settings)];
  const peer = requirePeer(lab, members, node);
  const hasRunBefore = lab.resources.nodes.some((found) => found.node === node && found.state !== 'created');
  const joinPreseed = getJoinTemplateForAddedNode(settings);
  // A join that hung leaves a pending row in the cluster's database. `cluster remove` does not find that row, so it is
  // deleted separately.
  const undoCommands = [
    buildRemoveMemberCommand(dialect, peer, node, /* force */ true),
    buildDeletePendingJoinCommand(dialect, peer, node),
  ];
  // A node that is listed as a member but does not serve the API has hung during its join. Such a node has no data yet
  // and its configuration may be incomplete, so it joins again.
  const hasJoined = members.has(node) && listNodesServingApi(lab.view).includes(node);
  return [
    createNodeStep,
    // Reset a node that has run before, because a daemon that hangs in a join would never become ready.
    hasRunBefore && !hasJoined ? resetUnjoinedStep(dialect, [addresses], peer) : daemonsReadyStep(dialect, [addresses]),
    ...(hasJoined
      ? []
      : [
          // LXD only creates a join token while a member is Online.
          memberOnlineStep(dialect, peer),
          clientAddressStep(dialect, peer, node, addresses.addressByRole['mgmt'] ?? ''),
          ...lxdJoinSteps(
            dialect,
            getNodeAddresses(peer, subnets),
            addresses,
            { ...settings, joinPreseed },
            undoCommands,
          ),
        ]),
    memberJoinedStep(dialect, [...new Set([...members, node])].toSorted(), node),
    memberConfigStep(dialect, lab.view, peer, node),
    ...failureDomainSteps(dialect, lab.view, peer, [{ node, zone }]),
    ...renameSteps(dialect, lab, peer),
  ];
}

/**
 * Returns the steps that give a replacement the name of the member that it replaces. They come last, because the other
 * steps of a join, and their undo, address the new member by the name of its node.
 */
function renameSteps(
  dialect: LxdLabDialect,
  { view, node, memberName }: LabContext & JoinRequest,
  peer: string,
): readonly Step[] {
  const currentName = getMemberName(view, node);
  if (memberName === undefined || memberName === currentName) return [];
  // `--` keeps a name that begins with a hyphen from being parsed as an option.
  const rename = lxdClientCommand(dialect, peer, 'cluster', 'rename', '--', currentName, memberName);
  return [
    commandsStep(`rename:${node}`, `Give ${node} its name ${memberName} again`, [[rename]], {
      isTemporaryRefusal: isDatabaseLocked,
    }),
    {
      kind: 'wait',
      id: 'renamed',
      title: `Wait until the cluster lists ${memberName}`,
      timeout: 30_000,
      unmet: (currentView) => (getMemberName(currentView, node) === memberName ? null : `${node} has another name`),
      exportedCommands: [lxdClientCommand(dialect, peer, 'cluster', 'list')],
    },
  ];
}

/**
 * Plans removing a node. Every plan first guards the node's instances and volumes, and later removes its container.
 * What happens in between depends on the case:
 * 1. During an upgrade, the last member with the older version is deleted from the database directly.
 * 2. In a lab without a cluster, nothing is needed.
 * 3. Otherwise the node leaves the cluster; see {@link buildLeaveStep}.
 * @throws LabError 'input/invalid' if the database would lose its quorum
 */
export function planLxdMemberRemoval(dialect: LxdLabDialect, lab: LabContext & RemovalRequest): readonly Step[] {
  const { request, subnets, node } = lab;
  const force = needsForcedRemoval(lab);
  const view = requireView(lab);
  // Upgraded members serve no requests while they wait for the rest. This list is empty unless no member other than
  // `node` serves requests, in which case no peer could run `cluster remove`.
  const upgradedNodes = listNodesAwaitingUpgrade(view, node);
  const [upgradedPeer] = upgradedNodes;
  if (upgradedPeer !== undefined)
    return [
      ...guardLocalData(dialect, lab, /* inventory */ 'unknown'),
      ...planLastOutdatedRemoval(dialect, view, {
        nodeToRemove: getNodeAddresses(node, subnets),
        upgradedNodes,
        force,
      }),
      removeContainerStep(node),
      waitForRemovalStep(dialect, upgradedPeer, node),
    ];

  // Members that wait for the upgrade of others serve no clients, but they still vote.
  const viewWithAllVotes = { ...view, databases: view.databases.map(withBlockedVoters) };
  const refuseIfQuorumIsLost = () => refuseRemovalThatLosesQuorum(viewWithAllVotes, node, ['dqlite']);
  // Without quorum, no daemon lists the members. Check for that first, or it could be taken for a lab without a
  // cluster.
  const isClusterWithoutMemberList =
    view.members.length === 0 && viewWithAllVotes.databases.some((database) => getQuorum(database).members.length > 1);
  if (isClusterWithoutMemberList) refuseIfQuorumIsLost();

  const members = listLxdMemberNodes(lab);
  const isLabWithoutCluster = !readLxdSettings(dialect, request).formsCluster && members.size === 0;
  if (isLabWithoutCluster)
    return [...guardLocalData(dialect, lab, /* inventory */ 'unknown'), removeContainerStep(node)];

  const isMember = members.has(node);
  // The same check refuses to remove a lab's only node, even if that is not a member.
  if (isMember || view.nodes.length <= 1) refuseIfQuorumIsLost();
  const isRunning = lab.resources.nodes.some((found) => found.node === node && found.state === 'running');
  const peer = requirePeer(lab, members, node);
  // The cluster's database only lists the instances and volumes of members. With `unknown`, the guard inspects the
  // node's files instead.
  const inventory = isMember ? 'known' : 'unknown';
  const leavesByForce = force || !isRunning;
  // The image that Quorate has imported must not prevent the removal, nor be lost with it. Every node has its file.
  const movesTinyImage = hasOnlyCopyOfTinyImage(view, node);
  return [
    ...guardLocalData(dialect, lab, inventory),
    ...(movesTinyImage && !leavesByForce
      ? [
          commandsStep(
            'delete-tiny',
            `Delete the instance image that only ${node} has`,
            [[buildDeleteTinyImageCommand(dialect, peer)]],
            { undo: [buildImportTinyImageCommand(dialect, peer)], undoesWithoutAsking: true },
          ),
        ]
      : []),
    buildLeaveStep(dialect, view, { node, peer, isMember, force: leavesByForce }),
    removeContainerStep(node),
    waitForRemovalStep(dialect, peer, node),
    ...(movesTinyImage ? [importTinyImageStep(dialect, [peer])] : []),
  ];
}

/**
 * Builds the step in which the member `peer` removes `node` from the cluster. A member is removed with
 * `cluster remove`, and `force` does that without its cooperation. Of any other node, only the remains of an unfinished
 * join are removed.
 */
function buildLeaveStep(
  dialect: LxdLabDialect,
  view: LabView,
  {
    node,
    peer,
    isMember,
    force,
  }: { readonly node: string; readonly peer: string; readonly isMember: boolean; readonly force: boolean },
): Step {
  const leaveCommands: readonly NodeCommand[] = isMember
    ? [buildRemoveMemberCommand(dialect, peer, getMemberName(view, node), force)]
    : [
        buildDeletePendingJoinCommand(dialect, peer, node),
        ...listLeftoverAddresses(view, node).map((address) => buildRemoveRaftServerCommand(dialect, peer, address)),
      ];
  const title = isMember ? `Remove ${node} from the cluster` : `Remove the unfinished join of ${node}`;
  return commandsStep(`leave:${node}`, title, [leaveCommands], {
    timeout: 90_000,
    prepareRetry: retryOnLeaderLoss(dialect, peer),
    isTemporaryRefusal: isDatabaseLocked,
    explainFailure: createLxdErrorExplainer(dialect),
  });
}

const removeContainerStep = (node: string): Step => ({
  kind: 'remove-nodes',
  id: `remove:${node}`,
  title: `Remove the container of ${node}`,
  timeout: 60_000,
  nodes: [node],
});

const waitForRemovalStep = (dialect: LxdLabDialect, peer: string, node: string): Step => ({
  kind: 'wait',
  id: `without:${node}`,
  title: `Wait until ${node} is removed from all lists`,
  // The members update their own lists of database servers with the next heartbeat, every ten seconds.
  timeout: 60_000,
  unmet: (view) => describeUnmetRemoval(view, node),
  exportedCommands: [lxdClientCommand(dialect, peer, 'cluster', 'list')],
});

/**
 * Returns the node's Raft address if the node is a *leftover*: it is in the Raft configuration, but is not a cluster
 * member. Returns an empty list for any other node.
 */
function listLeftoverAddresses({ databases }: LabView, node: string): readonly string[] {
  const replicas = databases.flatMap((database) => database.replicas);
  const leftovers = replicas.filter((replica) => replica.node === node && replica.role === 'leftover');
  return leftovers.flatMap(({ address }) => address ?? []);
}

function describeUnmetRemoval(view: LabView, node: string): string | null {
  if (withMembersNamedByNode(view).members.some(({ name }) => name === node)) return `${node} is still a member`;
  return checkVoterRemoved(view, node);
}

/**
 * Returns a running member other than `node`, on which the cluster commands run.
 * @throws LabError 'node/not-running'
 */
function requirePeer(lab: CurrentLabState, members: ReadonlySet<string>, node: string): string {
  const peer = choosePeerMember(lab, members, node);
  if (peer === null) throw new LabError('node/not-running', 'No other member is running.');
  return peer;
}
