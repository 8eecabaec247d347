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
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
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
import { pacemakerHealthStep, waitForPromotionStep, buildBalancerWriteSteps } from './health.ts';
import { pacemakerNode } from './nodes.ts';
import { planResourceSteps, pushCibStep } from './resources.ts';
import { parsePacemakerSettings, type PacemakerSettings } from './settings.ts';
import { staleTakeoverGuardSteps } from './takeover.ts';
import { noConsent } from '../../../core/recipes/losses.ts';
import { pacemakerTlsSteps } from './tls.ts';

/**
 * Plans the deploy of a Pacemaker lab as in the documentation of pcs, or the completion of an interrupted deploy.
 * Existing configuration is kept. The phases:
 * 1. Prepare the images and networks, and start the nodes.
 * 2. Form the Corosync cluster. A new cluster is set up on all nodes at once. An existing one is started, and the
 *    remaining nodes join it.
 * 3. Configure HAProxy if there is one, push the resources to Pacemaker, and wait for a promotion.
 * 4. Start OVN's daemons, and wait until everything works.
 */
export function planPacemakerDeploy(lab: OvnLab): readonly Step[] {
  const { request, subnets, image } = lab;
  const settings = parsePacemakerSettings(request);
  const labNodes = listNodesToDeploy(request, excludeBalancer(lab.resources)).map((node) =>
    getNodeAddresses(node, subnets),
  );
  const members = listCorosyncNodes(lab);
  const membersWithoutConfFile = listNodesWithoutCorosyncConf(lab, members);
  // Prefer a member that has its own corosync.conf.
  const pcsNode =
    labNodes.find(({ node }) => members.has(node) && !membersWithoutConfFile.includes(node)) ?? labNodes[0];
  if (pcsNode === undefined) throw new LabError('internal', 'The lab has no nodes.');
  const nonMembers = labNodes.filter(({ node }) => !members.has(node));
  const haveNodesRunBefore = excludeBalancer(lab.resources).nodes.some(({ state }) => state !== 'created');
  const nodeNames = labNodes.map(({ node }) => node);
  const hasBalancerStarted = lab.resources.nodes.some((node) => isBalancer(node) && node.state !== 'created');
  const isNewCluster = members.size === 0;
  const hasNodesToJoin = !isNewCluster && nonMembers.length > 0;
  const resourceSteps = ({ isClusterRunning }: { readonly isClusterRunning: boolean }) =>
    planResourceSteps(
      pcsNode.node,
      getVirtualIp(subnets, settings),
      settings,
      isClusterRunning,
      isClusterRunning ? lab.view : null,
    );
  const healthStep = pacemakerHealthStep(nodeNames, settings.demo);
  return [
    ...(isNewCluster ? [] : staleTakeoverGuardSteps(lab.view, nodeNames, noConsent)),
    ...imageAndNetworkSteps(request, subnets, 'pacemaker', pacemakerNode(request, image)),
    ...(settings.hasLoadBalancer ? [balancerImageStep(lab)] : []),
    allNodesStep(lab, settings, labNodes),
    ...pacemakerTlsSteps(settings, nonMembers, isNewCluster),
    ...(hasNodesToJoin ? pcsAuthSteps(pcsNode.node, nonMembers) : []),
    ...(isNewCluster
      ? [
          ...corosyncSetupSteps(request, pcsNode.node, labNodes, settings, haveNodesRunBefore),
          ...resourceSteps({ isClusterRunning: false }),
          startPacemakerStep(nodeNames),
        ]
      : [
          ...copyCorosyncConfSteps(pcsNode.node, membersWithoutConfFile),
          startPacemakerStep(nodeNames.filter((node) => members.has(node))),
        ]),
    clusterPropertiesStep(pcsNode.node, settings),
    ...(isNewCluster
      ? []
      : [
          ...nonMembers.map((labNode) => pacemakerJoinStep(pcsNode.node, labNode)),
          ...resourceSteps({ isClusterRunning: true }),
        ]),
    ...(settings.hasLoadBalancer
      ? [
          configureHaproxyStep('Configure the servers in HAProxy', nodeNames, subnets, settings, {
            shouldReload: hasBalancerStarted,
          }),
        ]
      : []),
    pushCibStep(pcsNode.node),
    waitForPromotionStep(pcsNode.node, nodeNames, getVirtualIp(subnets, settings), settings),
    startOvnClientsStep(labNodes, getVirtualIp(subnets, settings), settings),
    healthStep,
    ...buildBalancerWriteSteps(pcsNode.node, getVirtualIp(subnets, settings), settings),
    ...planPacketSteps(lab, labNodes, settings.demo, healthStep),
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
  const nodes = labNodes.map((labNode) => nodeSpec(lab.request, labNode, pacemakerNode(lab.request, lab.image)));
  const balancerSuffix = settings.hasLoadBalancer ? ` and the ${balancerNode}` : '';
  return {
    kind: 'nodes',
    id: 'nodes',
    title: `Start ${labNodes.length} nodes${balancerSuffix}`,
    timeout: 120_000,
    nodes: settings.hasLoadBalancer ? [...nodes, buildBalancerSpec(lab, settings)] : nodes,
  };
}

/**
 * Returns the members of the cluster: the nodes in Corosync's configuration, according to the nodes that respond.
 * @throws LabError 'source/silent' if no node reports a configuration, and a running node does not respond
 */
export function listCorosyncNodes({ resources, view }: CurrentLabState): ReadonlySet<string> {
  const replicas = view?.databases.find(({ id }) => id === 'corosync')?.replicas ?? [];
  const configuredServers = replicas.flatMap(({ servers }) => servers);
  const members = new Set(configuredServers.flatMap(({ node }) => node ?? []));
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
  throw new LabError(
    'source/silent',
    `It is unknown whether there is a cluster, because ${unresponsive.join(', ')} did not respond.`,
    {
      fix: `Try again, because a busy machine responds late. If that does not help, restart ${unresponsive.join(', ')}.`,
    },
  );
}

/** A step that configures these nodes as chassis, and starts OVN's daemons, which connect to the virtual IP address. */
export function startOvnClientsStep(
  labNodes: readonly OvnNodeAddresses[],
  virtualIp: string,
  settings: PacemakerSettings,
): Step {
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
      nodeCommand(labNode.node, 'sv', 'up', ...listClientServices(settings)),
      buildWorkloadMtuCommand(labNode.node),
      ...demoCommands(labNode),
    ]),
  );
}

const createLogicalPorts = (node: string, labNodes: readonly OvnNodeAddresses[]) =>
  nodeCommand(node, 'ovn-nbctl', '--timeout=20', ...buildDemoSwitchArgs(labNodes));
