import { LabError } from '../../../../shared/errors.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import {
  imageAndNetworkSteps,
  nodeSpec,
  listNodesToDeploy,
  getNodeAddresses,
} from '../../../core/recipes/lab-objects.ts';
import type { OvnLab, OvnNodeAddresses } from '../info.ts';
import { planPacketSteps } from '../packet.ts';
import { buildWorkloadMtuCommand } from '../workloads/mtu.ts';
import { buildDemoSwitchArgs } from '../workloads/demo-ports.ts';
import type { CurrentLabState } from '../../../core/recipes/lab.ts';
import { commandsStep, nodeCommand, withOwnTimeout } from '../../../core/recipes/commands.ts';
import { serviceCommand } from '../../../core/recipes/service-commands.ts';
import {
  balancerNode,
  balancerImage,
  buildBalancerSpec,
  getBalancerTag,
  configureHaproxyStep,
  isBalancer,
  excludeBalancer,
} from './balancer.ts';
import {
  pcsAuthSteps,
  pacemakerJoinStep,
  clusterPropertiesStep,
  corosyncSetupSteps,
  copyCorosyncConfSteps,
  startPacemakerStep,
  listNodesWithoutCorosyncConf,
} from './cluster.ts';
import { buildPacemakerChassisCommand, listClientServices, getVirtualIp } from './commands.ts';
import { hasFenceDevice, planFencingSteps } from './fence-device.ts';
import { pacemakerHealthStep, waitForPromotionStep, buildBalancerWriteSteps } from './health.ts';
import { pacemakerMember } from './nodes.ts';
import { planResourceSteps, pushCibStep } from './resources.ts';
import { parsePacemakerSettings, type PacemakerSettings } from './settings.ts';
import { staleTakeoverGuardSteps } from './takeover.ts';
import { noConsent } from '../../../core/recipes/losses.ts';
import { pacemakerTlsSteps } from './tls.ts';
import { getObservedSettings } from './observed-settings.ts';
import { compareNames } from '../../../../shared/text/name-order.ts';
import { createNoResponseError } from '../../../core/recipes/no-response.ts';

/**
 * Plans the deploy of a Pacemaker lab as in the documentation of pcs, or the completion of an interrupted deploy.
 * Existing configuration is kept. The phases:
 * 1. Prepare the images and networks, and start the nodes.
 * 2. Form the Corosync cluster, or complete the existing one, and prepare Pacemaker's resources in a file.
 * 3. Configure HAProxy if there is one, push that file (the CIB) to Pacemaker, and wait for a promotion.
 * 4. Turn fencing on if the lab has it. Start OVN's daemons, wait until everything works, and test that with writes
 *    and packets.
 */
export function planPacemakerDeploy(lab: OvnLab): readonly Step[] {
  const { request, subnets } = lab;
  const requested = lab.view === null ? parsePacemakerSettings(request) : getObservedSettings(lab);
  // The chassis of a lab that is formed by hand were set up without workloads.
  const settings = lab.byHand === undefined ? requested : { ...requested, demo: false };
  const labNodes = listNodesToDeploy({ ...lab, resources: excludeBalancer(lab.resources) })
    .toSorted(compareNames)
    .map((node) => getNodeAddresses(node, subnets));
  if (!settings.formsCluster) return planUnformedDeploy(lab, settings, labNodes);
  const members = listCorosyncNodes(lab);
  const membersWithoutConfFile = listNodesWithoutCorosyncConf(lab, members);
  // The node that runs the commands of pcs. It should be a member that has its own corosync.conf.
  const configured = listConfiguredNodes(lab.byHand?.view ?? lab.view);
  const pcsNode =
    labNodes.find(({ node }) => configured.has(node) && !membersWithoutConfFile.includes(node)) ?? labNodes[0];
  if (pcsNode === undefined) throw new LabError('internal', 'The lab has no nodes.');
  const nonMembers = labNodes.filter(({ node }) => !members.has(node));
  const nodeNames = labNodes.map(({ node }) => node);
  const isNewCluster = members.size === 0;
  const setup: ClusterSetup = { lab, settings, labNodes, executingNode: pcsNode.node };
  const healthStep = pacemakerHealthStep(nodeNames, settings.demo);
  return [
    // An existing cluster has data. The guard refuses to start it if Pacemaker would then promote an outdated replica.
    // A deploy has no `force` that could override this.
    ...(isNewCluster ? [] : staleTakeoverGuardSteps(lab.view, nodeNames, noConsent)),
    ...planInfrastructure(lab, settings, labNodes),
    ...pacemakerTlsSteps(settings, nonMembers, isNewCluster),
    ...(isNewCluster
      ? planNewCluster(setup)
      : planRestOfCluster(setup, { members, membersWithoutConfFile, nonMembers })),
    ...planBalancerSetup(lab, settings, labNodes),
    pushCibStep(pcsNode.node, settings),
    waitForPromotionStep(pcsNode.node, nodeNames, getVirtualIp(subnets, settings), settings),
    ...(settings.hasFencing ? planFencingSteps(pcsNode.node, lab.view) : []),
    startOvnClientsStep(lab, labNodes, settings),
    healthStep,
    ...buildBalancerWriteSteps(pcsNode.node, getVirtualIp(subnets, settings), settings),
    // These steps get `healthStep` so that they can report an unhealthy lab instead of a missing packet.
    ...planPacketSteps(lab, labNodes, settings.demo, healthStep),
  ];
}

/**
 * Plans a lab whose cluster the user forms. OVN's daemons are started, and keep trying the shared address until the
 * user has put the databases there.
 */
function planUnformedDeploy(
  lab: OvnLab,
  settings: PacemakerSettings,
  labNodes: readonly OvnNodeAddresses[],
): readonly Step[] {
  return [
    ...planInfrastructure(lab, settings, labNodes),
    ...pacemakerTlsSteps(settings, labNodes, /* isNewCluster */ true),
    ...planBalancerSetup(lab, settings, labNodes),
    startOvnClientsStep(lab, labNodes, settings),
  ];
}

/** Plans the images, the networks and the start of all nodes. */
const planInfrastructure = (
  lab: OvnLab,
  settings: PacemakerSettings,
  labNodes: readonly OvnNodeAddresses[],
): readonly Step[] => [
  ...imageAndNetworkSteps(lab.request, lab.subnets, 'pacemaker', pacemakerMember(lab)),
  ...(settings.hasLoadBalancer ? [balancerImageStep(lab)] : []),
  allNodesStep(lab, settings, labNodes),
];

/** Plans the configuration of HAProxy, if the lab has it. */
function planBalancerSetup(
  lab: OvnLab,
  settings: PacemakerSettings,
  labNodes: readonly OvnNodeAddresses[],
): readonly Step[] {
  if (!settings.hasLoadBalancer) return [];
  const hasBalancerStarted = lab.resources.nodes.some((node) => isBalancer(node) && node.state !== 'created');
  const nodeNames = labNodes.map(({ node }) => node);
  return [configureHaproxyStep(nodeNames, lab, settings, hasBalancerStarted)];
}

interface ClusterSetup {
  readonly lab: OvnLab;
  readonly settings: PacemakerSettings;
  /** All nodes that are to be members, i.e. all but the load balancer. */
  readonly labNodes: readonly OvnNodeAddresses[];
  /** The node that runs the commands of pcs. */
  readonly executingNode: string;
}

/** Which nodes an interrupted deploy has already added to Corosync's configuration. */
interface Membership {
  readonly members: ReadonlySet<string>;
  /** The members to which that configuration has not been copied yet. */
  readonly membersWithoutConfFile: readonly string[];
  readonly nonMembers: readonly OvnNodeAddresses[];
}

/** Plans a new cluster: sets it up on all nodes at once, prepares its resources, and starts it. */
function planNewCluster({ lab, settings, labNodes, executingNode }: ClusterSetup): readonly Step[] {
  const haveNodesRunBefore = excludeBalancer(lab.resources).nodes.some(({ state }) => state !== 'created');
  const virtualIp = getVirtualIp(lab.subnets, settings);
  // A user may have left nodes out of `pcs cluster setup`. They are added afterwards.
  const configured = listConfiguredNodes(lab.byHand?.view ?? null);
  const founders = labNodes.filter(({ node }) => configured.size === 0 || configured.has(node));
  const setUpSteps = corosyncSetupSteps(lab, executingNode, founders, settings, haveNodesRunBefore);
  const startSteps = [
    startPacemakerStep(founders.map(({ node }) => node)),
    clusterPropertiesStep(executingNode, settings),
  ];
  if (lab.byHand === undefined)
    return [
      ...setUpSteps,
      ...planResourceSteps(executingNode, virtualIp, settings, /* isClusterRunning */ false, null),
      ...startSteps,
    ];
  const joinSteps = labNodes
    .filter((labNode) => !founders.includes(labNode))
    .flatMap((labNode) => [
      ...pcsAuthSteps(executingNode, [labNode], { isByHand: true }),
      pacemakerJoinStep(executingNode, labNode),
    ]);
  return [
    ...setUpSteps,
    ...startSteps,
    ...joinSteps,
    ...planResourceSteps(executingNode, virtualIp, settings, /* isClusterRunning */ true, null),
  ];
}

/**
 * Plans the completion of an existing cluster: starts its members, joins the other nodes, and prepares any missing
 * resources.
 */
function planRestOfCluster(
  { lab, settings, labNodes, executingNode }: ClusterSetup,
  { members, membersWithoutConfFile, nonMembers }: Membership,
): readonly Step[] {
  return [
    ...(nonMembers.length > 0 ? pcsAuthSteps(executingNode, nonMembers) : []),
    ...copyCorosyncConfSteps(executingNode, membersWithoutConfFile),
    startPacemakerStep(labNodes.map(({ node }) => node).filter((node) => members.has(node))),
    // These properties turn fencing off, which must not happen to a cluster that relies on it.
    ...(hasFenceDevice(lab.view) ? [] : [clusterPropertiesStep(executingNode, settings)]),
    ...nonMembers.map((labNode) => pacemakerJoinStep(executingNode, labNode)),
    ...planResourceSteps(
      executingNode,
      getVirtualIp(lab.subnets, settings),
      settings,
      /* isClusterRunning */ true,
      lab.view,
    ),
  ];
}

function balancerImageStep(lab: OvnLab): Step {
  const title = "Prepare the balancer's image";
  return {
    kind: 'image',
    id: 'balancer-image',
    title,
    timeout: 1_800_000,
    image: balancerImage,
    tag: getBalancerTag(lab),
    vm: lab.request.vm,
  };
}

/** A step that starts all nodes at once. The cluster is only set up after this step has succeeded. */
function allNodesStep(lab: OvnLab, settings: PacemakerSettings, labNodes: readonly OvnNodeAddresses[]): Step {
  const nodes = labNodes.map((labNode) => nodeSpec(lab.request, labNode, pacemakerMember(lab)));
  const balancerSuffix = settings.hasLoadBalancer ? ` and the ${balancerNode}` : '';
  return {
    kind: 'nodes',
    id: 'nodes',
    title: `Start ${labNodes.length} nodes${balancerSuffix}`,
    timeout: 120_000,
    nodes: settings.hasLoadBalancer ? [...nodes, buildBalancerSpec(lab, settings)] : nodes,
  };
}

/** The view models Corosync as a database. A replica's `servers` are the members in that node's own configuration. */
const listCorosyncReplicas = (view: OvnLab['view']) =>
  view?.databases.find(({ id }) => id === 'corosync')?.replicas ?? [];

const listConfiguredNodes = (view: OvnLab['view']): ReadonlySet<string> =>
  new Set(listCorosyncReplicas(view).flatMap(({ servers }) => servers.flatMap(({ node }) => node ?? [])));

/**
 * Returns the members of the cluster: the nodes in Corosync's configuration, according to the nodes that respond.
 * @throws LabError 'source/silent' if no node reports a configuration, and a running node does not respond
 */
export function listCorosyncNodes({ resources, view }: CurrentLabState): ReadonlySet<string> {
  const replicas = listCorosyncReplicas(view);
  const members = listConfiguredNodes(view);
  if (members.size > 0 || view === null) return members;
  const runningNodes = excludeBalancer(resources)
    .nodes.filter(({ state }) => state === 'running')
    .map(({ node }) => node);
  const isNodeResponding = (name: string) => {
    const nodeSource = view.nodes.find((node) => node.name === name)?.answers;
    return nodeSource?.answers === true;
  };
  // A node can respond before it has reported whether there is a cluster.
  const isCorosyncUnknown = (name: string) =>
    replicas.some(({ node, kind, answers }) => node === name && kind === 'unknown' && !answers);
  const unresponsive = runningNodes.filter((name) => !isNodeResponding(name) || isCorosyncUnknown(name));
  if (unresponsive.length === 0) return members;
  throw createNoResponseError(view, unresponsive, 'whether there is a cluster');
}

/** A step that configures these nodes as chassis, and starts OVN's daemons, which connect to the virtual IP address. */
export function startOvnClientsStep(
  { subnets, resources }: OvnLab,
  labNodes: readonly OvnNodeAddresses[],
  settings: PacemakerSettings,
): Step {
  const virtualIp = getVirtualIp(subnets, settings);
  // The demo's logical ports are created only once, on the first node.
  const [firstNode] = labNodes;
  const demoCommands = (labNode: OvnNodeAddresses): readonly NodeCommand[] =>
    settings.demo
      ? [
          nodeCommand(labNode.node, 'workload-ports'),
          ...(labNode === firstNode ? [createLogicalPorts(labNode.node, labNodes)] : []),
        ]
      : [];
  return commandsStep(
    labNodes.length === 1 ? `clients:${firstNode?.node}` : 'clients',
    "Start OVN's daemons",
    labNodes.map((labNode) => [
      nodeCommand(labNode.node, 'wait-for', '/var/run/openvswitch/db.sock'),
      buildPacemakerChassisCommand(labNode, virtualIp, settings),
      serviceCommand(resources.nodes, labNode.node, 'enable', ...listClientServices(settings)),
      buildWorkloadMtuCommand(labNode.node),
      ...demoCommands(labNode),
    ]),
    // After a reload, HAProxy sends clients to a new server until its first check, and then ends their connections.
    { isTemporaryRefusal: (output) => /database connection failed|not allowed/.test(output) },
  );
}

const createLogicalPorts = (node: string, labNodes: readonly OvnNodeAddresses[]) =>
  withOwnTimeout(nodeCommand(node, 'ovn-nbctl', '--timeout=20', ...buildDemoSwitchArgs(labNodes)));
