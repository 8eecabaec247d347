import { LabError } from '../../../../shared/errors.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import {
  imageAndNetworkSteps,
  nodeSpec,
  listNodesToDeploy,
  getNodeAddresses,
} from '../../../core/recipes/lab-objects.ts';
import type { OvnLab, OvnNodeAddresses } from '../info.ts';
import { packetSteps } from '../packet.ts';
import { buildWorkloadMtuCommand } from '../workloads/mtu.ts';
import { buildDemoSwitchArgs } from '../workloads/demo-ports.ts';
import type { CurrentLabState } from '../../../core/recipes/lab.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import {
  balancerNode,
  balancerImage,
  balancerSpec,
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
import { buildPacemakerChassisCommand, listClientServices, getMasterIp } from './commands.ts';
import { pacemakerHealthStep, waitForPromotionStep, balancerWriteSteps } from './health.ts';
import { pacemakerNode } from './nodes.ts';
import { prepareResourcesSteps, pushCibStep } from './resources.ts';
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
  const labNodes = listNodesToDeploy(request, excludeBalancer(lab.found)).map((node) =>
    getNodeAddresses(node, subnets),
  );
  const corosyncNodes = listCorosyncNodes(lab);
  const nodesWithoutConf = listNodesWithoutCorosyncConf(lab, corosyncNodes);
  // The node that runs `pcs`: a fully configured member if there is one.
  const executingNode =
    labNodes.find(({ node }) => corosyncNodes.has(node) && !nodesWithoutConf.includes(node)) ?? labNodes[0];
  if (executingNode === undefined) throw new LabError('internal', 'The lab has no nodes.');
  const unconfiguredNodes = labNodes.filter(({ node }) => !corosyncNodes.has(node));
  const hasRunBefore = excludeBalancer(lab.found).nodes.some(({ state }) => state !== 'created');
  const names = labNodes.map(({ node }) => node);
  const hasBalancerStarted = lab.found.nodes.some((node) => isBalancer(node) && node.state !== 'created');
  const isNewCluster = corosyncNodes.size === 0;
  const resourceSteps = ({ isClusterRunning }: { readonly isClusterRunning: boolean }) =>
    prepareResourcesSteps(
      executingNode.node,
      getMasterIp(subnets, settings),
      settings,
      isClusterRunning,
      isClusterRunning ? lab.view : null,
    );
  const health = pacemakerHealthStep(names, settings.demo);
  return [
    ...(isNewCluster ? [] : staleTakeoverGuardSteps(lab.view, names, noConsent)),
    ...imageAndNetworkSteps(request, subnets, 'pacemaker', pacemakerNode(request, image)),
    ...(settings.hasLoadBalancer ? [balancerImageStep(lab)] : []),
    allNodesStep(lab, settings, labNodes),
    ...pacemakerTlsSteps(settings, unconfiguredNodes, isNewCluster),
    ...(unconfiguredNodes.length === 0 || isNewCluster ? [] : pcsAuthSteps(executingNode.node, unconfiguredNodes)),
    ...(isNewCluster
      ? [
          ...corosyncSetupSteps(request, executingNode.node, labNodes, settings, hasRunBefore),
          ...resourceSteps({ isClusterRunning: false }),
          startPacemakerStep(names),
        ]
      : [
          ...copyCorosyncConfSteps(executingNode.node, nodesWithoutConf),
          startPacemakerStep(names.filter((node) => corosyncNodes.has(node))),
        ]),
    clusterPropertiesStep(executingNode.node, settings),
    ...(isNewCluster
      ? []
      : [
          ...unconfiguredNodes.map((labNode) => pacemakerJoinStep(executingNode.node, labNode)),
          ...resourceSteps({ isClusterRunning: true }),
        ]),
    ...(settings.hasLoadBalancer
      ? [
          configureHaproxyStep('Configure the servers in HAProxy', names, subnets, settings, {
            reload: hasBalancerStarted,
          }),
        ]
      : []),
    pushCibStep(executingNode.node),
    waitForPromotionStep(executingNode.node, names, getMasterIp(subnets, settings), settings),
    startOvnClientsStep(labNodes, getMasterIp(subnets, settings), settings),
    health,
    ...balancerWriteSteps(executingNode.node, getMasterIp(subnets, settings), settings),
    ...packetSteps(lab, labNodes, settings.demo, health),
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

/** A step that starts all nodes at once. A lab with a node that was never started has therefore never been set up. */
function allNodesStep(lab: OvnLab, settings: PacemakerSettings, labNodes: readonly OvnNodeAddresses[]): Step {
  const nodes = labNodes.map((labNode) => nodeSpec(lab.request, labNode, pacemakerNode(lab.request, lab.image)));
  const balancerSuffix = settings.hasLoadBalancer ? ` and the ${balancerNode}` : '';
  return {
    kind: 'nodes',
    id: 'nodes',
    title: `Start ${labNodes.length} nodes${balancerSuffix}`,
    timeout: 120_000,
    nodes: settings.hasLoadBalancer ? [...nodes, balancerSpec(lab, settings)] : nodes,
  };
}

/**
 * Returns the nodes in Corosync's configuration, according to the nodes that respond.
 * @throws LabError 'source/silent' if none reports a configuration and a running node does not respond
 */
export function listCorosyncNodes({ found, view }: CurrentLabState): ReadonlySet<string> {
  const replicas = view?.databases.find(({ id }) => id === 'corosync')?.replicas ?? [];
  const corosyncNodes = new Set(replicas.flatMap(({ servers }) => servers.flatMap(({ node }) => node ?? [])));
  if (corosyncNodes.size > 0 || view === null) return corosyncNodes;
  const runningNodes = excludeBalancer(found)
    .nodes.filter(({ state }) => state === 'running')
    .map(({ node }) => node);
  const unresponsive = runningNodes.filter(
    (name) =>
      view.nodes.find((node) => node.name === name)?.answers.answers !== true ||
      // A node's databases may respond before it reports whether there is a cluster.
      replicas.some(({ node, kind, answers }) => node === name && kind === 'unknown' && !answers),
  );
  if (unresponsive.length === 0) return corosyncNodes;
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
  ip: string,
  settings: PacemakerSettings,
): Step {
  // The demo's logical ports are created only once, on the first node.
  const [firstNode] = labNodes;
  const demoCommands = (labNode: OvnNodeAddresses): readonly NodeCommand[] =>
    settings.demo
      ? [
          on(labNode.node, 'workload-ports'),
          ...(labNode === firstNode ? [createLogicalPorts(labNode.node, labNodes)] : []),
        ]
      : [];
  return commandsStep(
    labNodes.length === 1 ? `clients:${firstNode?.node}` : 'clients',
    "Start OVN's daemons",
    labNodes.map((labNode) => [
      on(labNode.node, 'wait-for', '/var/run/openvswitch/db.sock'),
      buildPacemakerChassisCommand(labNode, ip, settings),
      on(labNode.node, 'sv', 'up', ...listClientServices(settings)),
      buildWorkloadMtuCommand(labNode.node),
      ...demoCommands(labNode),
    ]),
  );
}

const createLogicalPorts = (node: string, labNodes: readonly OvnNodeAddresses[]) =>
  on(node, 'ovn-nbctl', '--timeout=20', ...buildDemoSwitchArgs(labNodes));
