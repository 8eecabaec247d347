import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { nodesStep, getNodeAddresses, requireView } from '../../../core/recipes/lab-objects.ts';
import { buildOvnNodeKind, type OvnNodeAddresses, type OvnSubnets, type OvnLab } from '../info.ts';
import { refuseRemovalThatLosesQuorum, listRaftServerIds } from '../../../core/recipes/database-health.ts';
import { killChassisStep } from '../kill-chassis.ts';
import { hasNoLeader, describeIncompleteOvnRemoval } from '../health.ts';
import type { CurrentLabState } from '../../../core/recipes/lab.ts';
import { planPacketStepAfterJoin } from '../packet.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import {
  getRaftClientSocket,
  getRaftControlSocket,
  raftDatabases,
  formatClientAddress,
  formatRaftAddress,
  type RaftServerNode,
  raftServices,
  type RaftOvnDatabase,
} from './commands.ts';
import { buildDemoSwitchArgs, getDemoPortName } from '../workloads/demo-ports.ts';
import {
  buildRaftMemberChain,
  ovnRaftHealthStep,
  readOvnRaftSettings,
  formatKnowsServersLine,
  lateDemoStep,
} from './deploy.ts';
import { hasRaftServers, filterServerNodes } from './servers.ts';
import { certificateAuthorityNode, certificateSteps } from './tls.ts';
import type { RemovalRequest } from '../../../core/recipes/lab.ts';
import { needsForcedRemoval } from '../../../core/recipes/removal.ts';
import { chassisOptionsStep } from '../chassis-options.ts';
import { getMajority } from '../../../../shared/verdict/votes.ts';
import { ovnServices } from '../services.ts';
import { buildEditRemotesCommand, type ServerChange } from './edit-remotes.ts';
import { adoptRunScriptsStep } from './run-scripts.ts';
import { hasOlderImage, serviceCommand, type KnownNodes } from '../../../core/recipes/service-commands.ts';
import { chooseJoinTransport, withObservedAddresses } from './observed-addresses.ts';
import { guided, joinOf, onlyByProbe } from '../../../core/steps/guide.ts';
import { shellProbe } from '../../../core/recipes/by-hand.ts';

/**
 * Plans the addition of a node to an `ovn-raft` lab. The node is created, gets its certificate if the lab uses TLS, and
 * joins both databases, while the other nodes get its address. In a large lab, the new node has no database servers,
 * and only becomes a chassis. The last steps wait until it works.
 * @throws LabError 'input/invalid' if a new node cannot use the protocols that the servers have now
 */
export function planOvnRaftAddNode(lab: OvnLab & { readonly node: string }): readonly Step[] {
  const { request, subnets, image, node } = lab;
  const { transport: deployedTransport, demo: hasDemoPorts } = readOvnRaftSettings(request);
  const view = requireView(lab);
  const transport = chooseJoinTransport(view, node, deployedTransport);
  const labNode = withObservedAddresses(view, getNodeAddresses(node, subnets));
  const otherNodes = listRunningNodes(lab, subnets).filter((other) => other.node !== node);
  const existingServers = listServerNodes(lab, subnets).filter((other) => other.node !== node);
  const hasServers = hasRaftServers(request, node);
  const allServers = hasServers ? [...existingServers, labNode] : existingServers;
  // The other nodes only need the new node's address if it has servers.
  const nodesToUpdate = hasServers ? otherNodes : [];
  const adminNode = chooseAdminNode(otherNodes, view);
  // An earlier attempt may have started the node already, and left files on it.
  const hasRunBefore = lab.resources.nodes.some((container) => container.node === node && hasEverStarted(container));
  // A rollback stops the new node's servers, so that they cannot join late, unless their vote is needed to kick them.
  const serversToStopOnUndo = needsVoteOfNewNode(view, node) ? [] : raftServices.servers;
  const addition: ServerChange = { servers: allServers, added: hasServers ? [labNode] : [], transport };
  const rollback: ServerChange = { servers: existingServers, removed: [labNode], transport };
  // The scripts of an older image do not fit a newer one.
  const scriptPeers = filterServerNodes(request, otherNodes)
    .map((other) => other.node)
    .filter((peer) => !hasOlderImage(lab.resources.nodes, peer));
  const adoptsScripts = hasServers && scriptPeers.length > 0;
  return [
    nodesStep(request, [labNode], buildOvnNodeKind(request, image)),
    ...(transport === 'ssl' ? certificateSteps([labNode], /* createsAuthority */ false) : []),
    ...(adoptsScripts ? [adoptRunScriptsStep(scriptPeers, node)] : []),
    commandsStep(
      `join:${node}`,
      `Join ${node}`,
      [
        [
          // An adopted script of northd may have a list of its own.
          ...(adoptsScripts
            ? [nodeCommand(node, 'wait-for', '/var/run/openvswitch/db.sock'), buildEditRemotesCommand(node, addition)]
            : []),
          ...buildRaftMemberChain(lab, labNode, allServers, hasRunBefore),
        ],
        ...nodesToUpdate.map((other) =>
          guided(
            {
              ...joinOf(node, `tell-${other.node}`),
              title: `Tell ${other.node} about ${node}`,
              explanation: `The clients on ${other.node} only try the servers in their list, so it needs the new one.`,
              probe: shellProbe(other.node, formatKnowsServersLine([labNode])),
              isDone: onlyByProbe,
            },
            buildAddressUpdateCommands(view.nodes, other.node, addition),
            0,
          ),
        ),
      ],
      {
        timeout: 30_000,
        undo: [
          serviceCommand(view.nodes, node, 'stop', ...raftServices.clients, ...serversToStopOnUndo),
          ...(hasServers ? raftDatabases : []).flatMap((database) =>
            buildKickCommands(adminNode, database, [formatRaftAddress(database, labNode, transport)]),
          ),
          ...nodesToUpdate.map((other) => buildEditRemotesCommand(other.node, rollback)),
          ...buildChassisCleanupCommands(adminNode, node, hasDemoPorts, rollback),
        ],
      },
    ),
    ...(hasDemoPorts && lab.byHand !== undefined ? [lateDemoStep([labNode])] : []),
    ...(hasDemoPorts
      ? [
          commandsStep(
            `demo:${node}`,
            `Connect the workload port of ${node}`,
            [[nodeCommand(adminNode, 'ovn-nbctl', '--timeout=20', ...buildDemoSwitchArgs([labNode]))]],
            { timeout: 30_000, isTemporaryRefusal: hasNoLeader },
          ),
        ]
      : []),
    chassisOptionsStep(lab, node, { copiesRemotes: true }),
    ovnRaftHealthStep(request, [labNode]),
    planPacketStepAfterJoin(labNode, getNodeAddresses(adminNode, subnets)),
  ];
}

/**
 * Whether any database has no majority without the new node, once that has joined. For example, if one of three servers
 * is down, the other two are no majority of four.
 */
function needsVoteOfNewNode(view: LabView, newNode: string): boolean {
  const countOthers = (nodes: readonly string[]) => nodes.filter((node) => node !== newNode).length;
  return view.databases.map(getQuorum).some(({ voting, members }) => {
    const enlargedSize = countOthers(members) + 1;
    const workingVoterCount = countOthers(voting);
    return workingVoterCount < getMajority(enlargedSize);
  });
}

/**
 * Chooses the *admin node*, which runs commands on behalf of the cluster: the Northbound leader if it is among these
 * running nodes, and otherwise the first of them.
 */
function chooseAdminNode(runningNodes: readonly OvnNodeAddresses[], view: LabView): string {
  const leader = runningNodes.find(({ node }) => node === findLeader(view, 'nb'));
  return (leader ?? requireFirstRunningNode(runningNodes)).node;
}

/** A container keeps the state `created` until its first start. */
const hasEverStarted = ({ state }: FoundNode): boolean => state !== 'created';

/**
 * Plans the removal of a node. A running node leaves with `cluster/leave`. If it does not run, or with `force`, another
 * node removes it with `cluster/kick`.
 * @throws LabError 'input/invalid' if a database would lose its quorum
 */
export function planOvnRaftRemoveNode(lab: OvnLab & RemovalRequest): readonly Step[] {
  const { request, subnets, node } = lab;
  const isForced = needsForcedRemoval(lab);
  const { transport, demo: hasDemoPorts } = readOvnRaftSettings(request);
  const view = requireView(lab);
  refuseRemovalThatLosesQuorum(view, node, ['nb', 'sb']);
  if (transport === 'ssl' && node === certificateAuthorityNode) {
    throw new LabError('input/invalid', `${node} has the certificate authority of this lab.`, {
      field: 'node',
      fix: 'Remove another node.',
    });
  }
  const runningNodes = listRunningNodes(lab, subnets);
  const otherNodes = runningNodes.filter((other) => other.node !== node);
  const remainingServers = listServerNodes(lab, subnets).filter((other) => other.node !== node);
  const removed = [withObservedAddresses(view, getNodeAddresses(node, subnets))];
  const removal: ServerChange = { servers: remainingServers, removed, transport };
  const isRunning = runningNodes.some((other) => other.node === node);
  const leavesByItself = !isForced && isRunning;
  const adminNode = chooseAdminNode(otherNodes, view);
  const removeContainerStep: Step = {
    kind: 'remove-nodes',
    id: `remove:${node}`,
    title: `Remove ${node}`,
    timeout: 60_000,
    nodes: [node],
  };
  if (!hasRaftServers(request, node)) {
    // ovn-controller is stopped first, because it would create the chassis again.
    const stopCommands = isRunning ? [serviceCommand(view.nodes, node, 'stop', ovnServices.controller)] : [];
    return [
      commandsStep(
        `forget:${node}`,
        `Delete the chassis of ${node}`,
        [[...stopCommands, ...buildChassisCleanupCommands(adminNode, node, hasDemoPorts, removal)]],
        {
          isTemporaryRefusal: hasNoLeader,
        },
      ),
      removeContainerStep,
      waitForRemovalStep(filterServerNodes(request, otherNodes), node),
    ];
  }
  return [
    leavesByItself ? leaveStep(adminNode, node, view) : kickStep(adminNode, node, view),
    ...(isForced && isRunning ? [killChassisStep(node)] : []),
    commandsStep(
      `forget:${node}`,
      `Remove ${node} from the settings of the others`,
      [
        // One chain for each remaining node. That of the admin node comes last, and also deletes the chassis.
        ...otherNodes
          .filter((other) => other.node !== adminNode)
          .map((other) => buildAddressUpdateCommands(view.nodes, other.node, removal)),
        [
          ...buildAddressUpdateCommands(view.nodes, adminNode, removal),
          ...buildChassisCleanupCommands(adminNode, node, hasDemoPorts, removal),
        ],
      ],
      { timeout: 30_000, isTemporaryRefusal: hasNoLeader },
    ),
    removeContainerStep,
    waitForRemovalStep(filterServerNodes(request, otherNodes), node),
  ];
}

/**
 * Returns a step in which a node leaves both databases. A database may still list an old server of this node, which the
 * present server has replaced. An old server cannot leave by itself, so `adminNode` kicks it.
 */
function leaveStep(adminNode: string, node: string, view: LabView): Step {
  const databasesWithPresentServer = raftDatabases.filter((database) => {
    const listedServers = listServerIds(view, database, node, 'all');
    const oldServers = listServerIds(view, database, node, 'old');
    return listedServers.length > oldServers.length;
  });
  return commandsStep(
    `leave:${node}`,
    `${node} leaves both databases`,
    [
      [
        serviceCommand(view.nodes, node, 'stop', ...raftServices.clients),
        ...raftDatabases.flatMap((database) =>
          buildKickCommands(adminNode, database, listServerIds(view, database, node, 'old')),
        ),
        ...databasesWithPresentServer.map((database) =>
          nodeCommand(node, 'ovs-appctl', '-t', getRaftControlSocket(database), 'cluster/leave', database.name),
        ),
        ...databasesWithPresentServer.map((database) =>
          nodeCommand(
            node,
            'ovsdb-client',
            '--timeout=20',
            'wait',
            getRaftClientSocket(database),
            database.name,
            'removed',
          ),
        ),
      ],
    ],
    { timeout: 30_000 },
  );
}

/**
 * Returns a step in which `adminNode` removes all servers of `node` from both databases, without the help of `node`.
 */
function kickStep(adminNode: string, node: string, view: LabView): Step {
  return commandsStep(
    `kick:${node}`,
    `Remove ${node} from both databases`,
    [
      raftDatabases.flatMap((database) =>
        buildKickCommands(adminNode, database, listServerIds(view, database, node, 'all')),
      ),
    ],
    { timeout: 30_000 },
  );
}

/**
 * Lists the Raft ids of a node's servers in one database: `all` of them, or only the `old` ones that a newer server has
 * replaced.
 */
function listServerIds(
  view: LabView,
  { id }: RaftOvnDatabase,
  node: string,
  selection: 'all' | 'old',
): readonly string[] {
  const database = view.databases.find((one) => one.id === id);
  return database === undefined ? [] : listRaftServerIds(database, node, selection);
}

/**
 * Builds the commands that kick servers from a database. They work on any member: a follower forwards the request to
 * the leader.
 * @param servers server ids, or addresses if each belongs to only one server
 */
function buildKickCommands(
  adminNode: string,
  database: RaftOvnDatabase,
  servers: readonly string[],
): readonly NodeCommand[] {
  return servers.map((server) =>
    nodeCommand(adminNode, 'ovs-appctl', '-t', getRaftControlSocket(database), 'cluster/kick', database.name, server),
  );
}

/**
 * Builds the commands that edit a node's lists of servers, and restart its ovn-northd, which only reads them when it
 * starts.
 */
const buildAddressUpdateCommands = (nodes: KnownNodes, node: string, change: ServerChange): readonly NodeCommand[] => [
  buildEditRemotesCommand(node, change),
  serviceCommand(nodes, node, 'try-restart', ovnServices.northd),
];

/**
 * Builds the commands that delete a node's chassis and any demo workload port. They run on `adminNode`, and name the
 * Southbound's servers, because its own list may have relays, which `ovn-sbctl` refuses.
 */
export function buildChassisCleanupCommands(
  adminNode: string,
  node: string,
  hasDemoPorts: boolean,
  { servers, transport }: ServerChange,
): readonly NodeCommand[] {
  const southbound = raftDatabases.filter(({ id }) => id === 'sb');
  const remotes = southbound.flatMap((database) => servers.map((one) => formatClientAddress(database, one, transport)));
  return [
    nodeCommand(
      adminNode,
      'ovn-sbctl',
      `--db=${remotes.join(',')}`,
      '--timeout=20',
      '--if-exists',
      'chassis-del',
      node,
    ),
    ...(hasDemoPorts
      ? [nodeCommand(adminNode, 'ovn-nbctl', '--timeout=20', '--if-exists', 'lsp-del', getDemoPortName(node))]
      : []),
  ];
}

/**
 * Returns a step that waits until no database lists `node`. Its `exportedCommands` shows the user an equivalent wait on
 * the other servers.
 */
function waitForRemovalStep(otherNodes: readonly OvnNodeAddresses[], node: string): Step {
  const names = otherNodes.map((other) => other.node);
  return {
    kind: 'wait',
    id: `without:${node}`,
    title: `Wait until no database lists ${node}`,
    timeout: 30_000,
    unmet: (view) => describeIncompleteOvnRemoval(view, node),
    exportedCommands: names.flatMap((name) =>
      raftDatabases.map((database) =>
        nodeCommand(
          name,
          'ovsdb-client',
          '--timeout=30',
          'wait',
          getRaftClientSocket(database),
          database.name,
          'connected',
        ),
      ),
    ),
  };
}

function listRunningNodes(lab: CurrentLabState, subnets: OvnSubnets): readonly OvnNodeAddresses[] {
  return lab.resources.nodes
    .filter(({ state }) => state === 'running')
    .map(({ node }) => getNodeAddresses(node, subnets));
}

/** Lists the nodes that may have a server, including stopped ones, which return with the same address. */
function listServerNodes(lab: OvnLab, subnets: OvnSubnets): readonly RaftServerNode[] {
  return lab.resources.nodes
    .filter((container) => hasEverStarted(container) && hasRaftServers(lab.request, container.node))
    .map(({ node }) => withObservedAddresses(lab.view, getNodeAddresses(node, subnets)));
}

function findLeader(view: LabView, id: string): string | null {
  const database = view.databases.find((one) => one.id === id);
  return database === undefined ? null : getQuorum(database).leader;
}

function requireFirstRunningNode(labNodes: readonly OvnNodeAddresses[]): OvnNodeAddresses {
  const [first] = labNodes;
  if (first === undefined) throw new LabError('node/not-running', 'No other node is running.');
  return first;
}
