import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import type { NodeCommand, Step, StepOf } from '../../../core/steps/step.ts';
import {
  imageAndNetworkSteps,
  nodesStep,
  listNodesToDeploy,
  getNodeAddresses,
} from '../../../core/recipes/lab-objects.ts';
import { getDatapathType } from '../datapath.ts';
import { buildOvnNodeKind, type OvnNodeAddresses, type OvnLab } from '../info.ts';
import { describeMissingChassis, describeUnboundPorts, describeMissingOvsdbReplicas, hasNoLeader } from '../health.ts';
import { exampleNetworkSteps } from '../workloads/example.ts';
import { planHealthAndPacketSteps } from '../packet.ts';
import { buildDemoSwitchArgs, buildWaitForPortCommand, buildDemoInterfaceArgs } from '../workloads/demo-ports.ts';
import { buildWorkloadMtuCommand } from '../workloads/mtu.ts';
import { buildEditRemotesCommand } from './edit-remotes.ts';
import { commandsStep, nodeCommand, withOwnTimeout } from '../../../core/recipes/commands.ts';
import {
  buildClientPortCommands,
  buildRaftChassisCommand,
  getRaftClientSocket,
  buildCreateClusterCommand,
  getRaftDatabaseFile,
  raftDatabases,
  buildJoinClusterCommand,
  raftServices,
  getSuperviseFile,
  type RaftOvnDatabase,
  type RaftServerNode,
  type OvnRaftSettings,
} from './commands.ts';
import { hasRaftServers, filterServerNodes } from './servers.ts';
import { certificateSteps } from './tls.ts';
import { ovnServices } from '../services.ts';
import {
  formatServiceCommand,
  hasOlderImage,
  serviceCommand,
  type Service,
} from '../../../core/recipes/service-commands.ts';
import { withObservedAddresses } from './observed-addresses.ts';
import { bootstrapOf, guided, joinOf, onlyByProbe } from '../../../core/steps/guide.ts';
import { findFounder, hasOwnServer, shellProbe, shouldFormCluster } from '../../../core/recipes/by-hand.ts';
import { createNoResponseError } from '../../../core/recipes/no-response.ts';

/** Returns the settings of an `ovn-raft` lab as typed values. */
export function readOvnRaftSettings(request: LabRequest): OvnRaftSettings {
  const { transport, electionTimer, demo } = request.settings;
  return {
    transport: transport === 'ssl' ? 'ssl' : 'tcp',
    electionTimer: Number(electionTimer),
    datapath: getDatapathType(request),
    demo: demo === true,
  };
}

/**
 * Plans the deploy of a lab whose OVN databases are Raft clusters, or the completion of an interrupted deploy. It
 * starts the nodes, issues missing certificates, forms the clusters with one chain per server node, connects the
 * remaining nodes as chassis, and waits until everything works. Nodes whose servers respond are not changed.
 */
export function planOvnRaftDeploy(lab: OvnLab): readonly Step[] {
  const { request, subnets, image } = lab;
  const { transport, demo } = readOvnRaftSettings(request);
  const labNodes = listNodesToDeploy(lab).map((node) =>
    withObservedAddresses(lab.view, getNodeAddresses(node, subnets)),
  );
  const startedNodes = new Set(lab.resources.nodes.filter(({ state }) => state !== 'created').map(({ node }) => node));
  const serverNodes = filterServerNodes(request, labNodes);
  const chassisOnlyNodes = labNodes.filter((labNode) => !serverNodes.includes(labNode));
  const isNewLab = lab.view === null;
  const chains = serverNodes.map((labNode) => {
    const createsDemoSwitch = demo && labNode === labNodes[0] && lab.byHand === undefined;
    return [
      ...buildRaftMemberChain(lab, labNode, serverNodes, startedNodes.has(labNode.node)),
      ...(createsDemoSwitch ? buildDemoSwitchCommands(labNode, labNodes, isNewLab) : []),
    ];
  });
  const nodesWithoutCertificate = labNodes.filter(({ node }) => !hasCertificate(lab, node));
  const needsCertificateAuthority = nodesWithoutCertificate.length === labNodes.length;
  const noProgramPrefix = '';
  const healthStep = ovnRaftHealthStep(request, labNodes);
  const infrastructureSteps = [
    ...imageAndNetworkSteps(request, subnets, 'ovn', buildOvnNodeKind(request, image)),
    nodesStep(request, labNodes, buildOvnNodeKind(request, image)),
    ...(transport === 'ssl' && nodesWithoutCertificate.length > 0
      ? certificateSteps(nodesWithoutCertificate, needsCertificateAuthority)
      : []),
  ];
  if (!shouldFormCluster(request)) return infrastructureSteps;
  return [
    ...infrastructureSteps,
    commandsStep(
      'form',
      demo ? 'Form the Raft clusters, connect the workload ports' : 'Form the Raft clusters',
      chains,
      { timeout: 30_000, ...(chassisOnlyNodes.length === 0 ? { runsAsEachNodeStarts: true } : {}) },
    ),
    ...(chassisOnlyNodes.length === 0
      ? []
      : [
          commandsStep(
            'chassis',
            'Connect the other nodes as chassis',
            chassisOnlyNodes.map((labNode) => buildChassisChain(lab, labNode, serverNodes)),
            { timeout: 180_000 },
          ),
        ]),
    ...(demo && lab.byHand !== undefined ? [lateDemoStep(labNodes)] : []),
    ...planHealthAndPacketSteps(lab, labNodes, demo, healthStep),
    ...exampleNetworkSteps(lab, noProgramPrefix, labNodes),
  ];
}

/**
 * Builds the commands that make one node a member: its two database servers, its chassis and its daemons. Existing
 * servers are not changed.
 */
export function buildRaftMemberChain(
  lab: OvnLab,
  labNode: RaftServerNode,
  serverNodes: readonly RaftServerNode[],
  /** Whether the node has run before, so that it may have servers or files. */
  hasRunBefore: boolean,
): readonly NodeCommand[] {
  const { request, resources, view } = lab;
  if (!hasRaftServers(request, labNode.node)) return buildChassisChain(lab, labNode, serverNodes);
  const { transport, electionTimer } = readOvnRaftSettings(request);
  const missingDatabases = raftDatabases.filter(
    (database) => !hasRunBefore || !hasDatabaseServer(view, database, labNode.node),
  );
  const { node } = labNode;
  const ownOf = chooseGuideResult(lab, labNode, serverNodes);
  const fileCreationCommands = missingDatabases.flatMap((database) => {
    const nodeToJoin = chooseNodeToJoin(lab, database, labNode, serverNodes);
    const guide = {
      ...ownOf(node, database.id),
      probe: nodeCommand(node, 'test', '-e', getRaftDatabaseFile(database)),
      isDone: ({ databases }: LabView) => [findReplica(databases, database.id, node) ?? []].flat().some(hasOwnServer),
    };
    if (nodeToJoin !== null)
      return guided(
        {
          ...guide,
          title: `Join ${node} to ${database.name}`,
          explanation: `Writes a file that only says which server to ask. ${node} asks ${nodeToJoin.node} when its server starts.`,
        },
        [buildJoinClusterCommand(database, labNode, nodeToJoin, transport)],
      );
    const explanation = `Writes the file of a Raft cluster with a new ID, and with ${node} as its only server.`;
    return [
      ...buildExistingClusterChecks(view, database),
      ...guided({ ...guide, title: `Create ${database.name}`, explanation }, [
        buildCreateClusterCommand(database, labNode, transport, electionTimer),
      ]),
    ];
  });
  const startGuide = {
    ...ownOf(node, 'servers'),
    title: `Start the servers of ${node}`,
    explanation: `${ownOf === bootstrapOf ? 'Each server elects itself' : 'Each server asks to be added, and copies the log'}. From now on, they start with the node.`,
    probe: shellProbe(node, formatRunsLine(raftServices.servers)),
    isDone: onlyByProbe,
  };
  return [
    // Remove any database file that an interrupted attempt has left without a server.
    ...(hasRunBefore && missingDatabases.length > 0
      ? [nodeCommand(labNode.node, 'rm', '-f', ...missingDatabases.map(getRaftDatabaseFile))]
      : []),
    ...fileCreationCommands,
    ...missingDatabases.flatMap((database) => buildClientPortCommands(database, labNode)),
    // The node has just started, so its supervisor may not be ready. `systemctl` waits for it, but `sv` does not.
    ...(hasOlderImage(resources.nodes, labNode.node)
      ? [nodeCommand(labNode.node, 'wait-for', ...raftServices.servers.map(getSuperviseFile))]
      : []),
    // Start the servers first, so that they connect to each other while the chassis is set up.
    ...guided(startGuide, [buildEnableCommand(lab, labNode.node, ...raftServices.servers)]),
    ...buildChassisChain(lab, labNode, serverNodes),
  ];
}

/** Tells whether a node's guided steps bootstrap the clusters, or add the node to them. */
const chooseGuideResult = (lab: OvnLab, labNode: RaftServerNode, serverNodes: readonly RaftServerNode[]) =>
  raftDatabases.some((database) => chooseNodeToJoin(lab, database, labNode, serverNodes) === null)
    ? bootstrapOf
    : joinOf;

/** Returns a shell line that succeeds if a chassis has the address or the name of each of these servers. */
export const formatKnowsServersLine = (serverNodes: readonly RaftServerNode[]): string =>
  serverNodes
    .map(
      ({ node, addressByRole }) =>
        `ovs-vsctl get open_vswitch . external_ids:ovn-remote | grep -qF -e :${addressByRole.mgmt}: -e :${node}`,
    )
    .join(' && ');

/** Builds the probe for a file from `create-cluster`. One from `join-cluster` has no cluster ID until it has joined. */
export const buildRaftFounderProbe = (node: string): NodeCommand =>
  shellProbe(node, raftDatabases.map((database) => `ovsdb-tool db-cid ${getRaftDatabaseFile(database)}`).join(' || '));

const formatRunsLine = (services: readonly Service[]): string =>
  services.map(({ unit }) => `systemctl -q is-active ${unit} && systemctl -q is-enabled ${unit}`).join(' && ');

/** Adds the demo to chassis that the user has set up, and whose commands should be those of OVN's documentation. */
export const lateDemoStep = (labNodes: readonly OvnNodeAddresses[]): Step =>
  commandsStep(
    'demo',
    'Connect the workload ports',
    labNodes.map((labNode, index) => [
      nodeCommand(labNode.node, 'ovs-vsctl', '--timeout=20', ...buildDemoInterfaceArgs(labNode)),
      nodeCommand(labNode.node, 'workload-ports'),
      ...(index === 0 ? buildDemoSwitchCommands(labNode, labNodes, /* isNewCluster */ false).slice(-1) : []),
    ]),
    { isTemporaryRefusal: hasNoLeader },
  );

/**
 * Builds commands that fail if a stopped server already belongs to a cluster, so that no second cluster is created.
 * They look for a cluster ID in the server's database file, which has none until the server has joined (ovsdb-tool(1)).
 */
function buildExistingClusterChecks(view: LabView | null, database: RaftOvnDatabase): readonly NodeCommand[] {
  const replicas = view?.databases.find(({ id }) => id === database.id)?.replicas ?? [];
  return replicas
    .filter(({ kind }) => kind === 'stopped')
    .map(({ node }) => {
      const start = formatServiceCommand(view?.nodes ?? [], node, 'start', ovnServices[database.id]);
      const refusal = `This stopped server belongs to a cluster. Run ${start}, then finish the lab.`;
      const check = `if ovsdb-tool db-cid ${getRaftDatabaseFile(database)} >/dev/null; then echo "${refusal}" >&2; exit 1; fi`;
      return nodeCommand(node, 'sh', '-c', check);
    });
}

/**
 * Builds the command that starts services, now and with their node. A new lab uses the image's `enable-now`, because
 * `systemctl` would add about 90 ms of processor time for each node to its deploy.
 */
const buildEnableCommand = (
  { resources, byHand }: OvnLab,
  node: string,
  ...services: readonly Service[]
): NodeCommand =>
  resources.nodes.length === 0 && byHand === undefined
    ? nodeCommand(node, 'enable-now', ...services.map(({ unit }) => unit))
    : serviceCommand(resources.nodes, node, 'enable', ...services);

/** Builds the commands that connect a node, as a chassis, to the databases on the server nodes. */
function buildChassisChain(
  lab: OvnLab,
  labNode: RaftServerNode,
  serverNodes: readonly RaftServerNode[],
): readonly NodeCommand[] {
  const { request } = lab;
  const deployed = readOvnRaftSettings(request);
  const settings = { ...deployed, demo: deployed.demo && lab.byHand === undefined };
  const { node } = labNode;
  const services = hasRaftServers(request, node) ? raftServices.clients : [ovnServices.controller];
  const guide = {
    ...chooseGuideResult(lab, labNode, serverNodes)(node, 'chassis'),
    title: `Make ${node} a chassis`,
    explanation: `Tells Open vSwitch where the databases and the tunnels' end are, and starts OVN's daemons.`,
    probe: shellProbe(node, `${formatKnowsServersLine(serverNodes)} && ${formatRunsLine(services)}`),
    isDone: onlyByProbe,
  };
  const setUpCommand = buildRaftChassisCommand(labNode, serverNodes, settings);
  const hasRunBefore = lab.resources.nodes.some((one) => one.node === node && one.state !== 'created');
  // The user may have changed the settings of a chassis that is set up, so it only learns of the servers that it lacks.
  const completingCommands = [
    {
      node,
      words: [
        'sh',
        '-c',
        `ovs-vsctl get open_vswitch . external_ids:ovn-remote >/dev/null 2>&1 || "$@"`,
        'sh',
        ...setUpCommand.words,
      ],
    },
    buildEditRemotesCommand(node, { servers: serverNodes, added: serverNodes, transport: settings.transport }),
  ];
  return [
    // On a busy machine Open vSwitch may still be starting. Without this wait, ovs-vsctl(8) fails at once, or only
    // retries after a second.
    withOwnTimeout(nodeCommand(labNode.node, 'wait-for', '/var/run/openvswitch/db.sock')),
    ...guided(
      guide,
      [
        ...(hasRunBefore ? completingCommands : [setUpCommand]),
        buildEnableCommand(lab, node, ...services),
        buildWorkloadMtuCommand(node),
      ],
      0,
    ),
    ...(settings.demo ? [nodeCommand(labNode.node, 'workload-ports')] : []),
  ];
}

/**
 * Chooses the node through which `labNode` joins a database: the leader, otherwise any responding member, otherwise the
 * first server node. Returns null if that is `labNode` itself, which then has to create the cluster.
 */
function chooseNodeToJoin(
  { view, byHand }: OvnLab,
  { id }: RaftOvnDatabase,
  labNode: RaftServerNode,
  serverNodes: readonly RaftServerNode[],
): RaftServerNode | null {
  const database = view?.databases.find((one) => one.id === id);
  const others = serverNodes.filter(({ node }) => node !== labNode.node);
  const leader = database === undefined ? null : getQuorum(database).leader;
  // A server that is still joining cannot accept others.
  const joinableNodes = others.filter(({ node }) =>
    database?.replicas.some((one) => one.node === node && one.answers && one.kind !== 'joining'),
  );
  // A user can create the two databases on different nodes.
  const founder = findFounder(
    byHand?.view.databases.find((one) => one.id === id),
    serverNodes[0]?.node,
  );
  const chosenNode =
    joinableNodes.find(({ node }) => node === leader) ??
    joinableNodes[0] ??
    serverNodes.find(({ node }) => node === founder) ??
    serverNodes[0];
  return chosenNode === undefined || chosenNode.node === labNode.node ? null : chosenNode;
}

/**
 * Whether this node has a server of that database.
 * @throws LabError 'source/silent' if the node does not respond, since creating a second server could destroy the first
 *   one
 */
function hasDatabaseServer(view: LabView | null, database: RaftOvnDatabase, node: string): boolean {
  const replica = findReplica(view?.databases ?? [], database.id, node);
  if (replica?.kind === 'none') return false;
  // A stopped server has its file and only has to be started, e.g. if the deploy was killed just before its start.
  if (replica?.kind === 'stopped') return true;
  if (replica?.answers !== true) throw createNoResponseError(view, [node], 'whether it is a member');
  return true;
}

function findReplica(databases: readonly DatabaseView[], id: string, node: string): Replica | undefined {
  return databases.find((database) => database.id === id)?.replicas.find((replica) => replica.node === node);
}

/**
 * Whether a node is known to have its certificate. A server that responds or a chassis that is registered proves that
 * it does, since both use TLS.
 */
function hasCertificate(lab: OvnLab, node: string): boolean {
  const { view } = lab;
  if (view === null) return false;
  if (!hasRaftServers(lab.request, node)) return describeMissingChassis(view, [node]) === null;
  return raftDatabases.some(({ id }) => findReplica(view.databases, id, node)?.answers === true);
}

/**
 * Builds the commands that create the logical switch of the demo. In a new cluster the first node has a working server,
 * so the command can use its local socket. `--no-leader-only` is needed because that server may have lost its
 * leadership on a busy machine; it then forwards the write.
 */
function buildDemoSwitchCommands(
  labNode: OvnNodeAddresses,
  labNodes: readonly OvnNodeAddresses[],
  isNewCluster: boolean,
): readonly NodeCommand[] {
  const localSocketOptions = ['--no-leader-only', '--db=unix:/var/run/ovn/ovnnb_db.sock'];
  return [
    withOwnTimeout(nodeCommand(labNode.node, 'wait-for', '/var/run/ovn/ovnnb_db.sock')),
    withOwnTimeout(
      nodeCommand(
        labNode.node,
        'ovn-nbctl',
        ...(isNewCluster ? localSocketOptions : []),
        '--timeout=20',
        ...buildDemoSwitchArgs(labNodes),
      ),
    ),
  ];
}

/**
 * Builds the step that waits until the servers of these nodes are connected, each database has a leader, and the
 * chassis and workload ports exist. After a join, callers pass only the new node, so that a problem of another node
 * does not make the join fail.
 */
export function ovnRaftHealthStep(request: LabRequest, labNodes: readonly OvnNodeAddresses[]): StepOf<'wait'> {
  const { demo } = readOvnRaftSettings(request);
  const serverNodes = filterServerNodes(request, labNodes).map(({ node }) => node);
  const nodes = labNodes.map(({ node }) => node);
  const [firstNode] = nodes;
  return {
    kind: 'wait',
    id: 'health',
    title:
      nodes.length === 1
        ? `Wait until the databases and the chassis of ${firstNode} are ready`
        : 'Wait until every database and chassis is ready',
    timeout: Math.max(60_000, nodes.length * 6000),
    unmet: (view) =>
      describeMissingOvsdbReplicas(view, 'nb', serverNodes) ??
      describeMissingOvsdbReplicas(view, 'sb', serverNodes) ??
      describeMissingChassis(view, nodes) ??
      (demo ? describeUnboundPorts(view, nodes) : null),
    // The equivalent of this wait in an exported script.
    exportedCommands: nodes.flatMap((node) => [
      ...(serverNodes.includes(node) ? raftDatabases : []).map((database) =>
        nodeCommand(
          node,
          'ovsdb-client',
          '--timeout=60',
          'wait',
          getRaftClientSocket(database),
          database.name,
          'connected',
        ),
      ),
      nodeCommand(node, 'ovn-sbctl', '--timeout=60', 'wait-until', 'chassis', node),
      ...(demo ? [buildWaitForPortCommand(node)] : []),
    ]),
  };
}
