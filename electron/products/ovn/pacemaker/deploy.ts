import { LabError } from '../../../../shared/errors.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import { imageAndNetworkSteps, nodeSpec, requestedNodes, placeOf } from '../../../core/recipes/lab-objects.ts';
import type { OvnLab, OvnPlace } from '../info.ts';
import { packetSteps } from '../packet.ts';
import { mtuCommand } from '../workloads/mtu.ts';
import { logicalPorts } from '../workloads/demo-ports.ts';
import type { LabNow } from '../../../core/recipes/lab.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import {
  balancer,
  balancerImage,
  balancerSpec,
  balancerTag,
  configureStep,
  isBalancer,
  membersOf,
} from './balancer.ts';
import { authSteps, joinStep, propertiesStep, setupSteps, shareSteps, startStep, withoutFile } from './cluster.ts';
import { chassisSettings, clients, masterIp } from './commands.ts';
import { healthStep, promotedStep, writeSteps } from './health.ts';
import { pacemakerNode } from './nodes.ts';
import { prepareSteps, pushStep } from './resources.ts';
import { readSettings, type PacemakerSettings } from './settings.ts';
import { returnSteps } from './takeover.ts';
import { noConsent } from '../../../core/recipes/losses.ts';
import { tlsSteps } from './tls.ts';

/**
 * Sets up the cluster as in the documentation of pcs, or finishes an incomplete one. Existing configuration is kept.
 */
export function deploySteps(lab: OvnLab): readonly Step[] {
  const { request, subnets, image } = lab;
  const settings = readSettings(request);
  const places = requestedNodes(request, membersOf(lab.found)).map((node) => placeOf(node, subnets));
  const configured = configuredOf(lab);
  const without = withoutFile(lab, configured);
  const first = places.find(({ node }) => configured.has(node) && !without.includes(node)) ?? places[0];
  if (first === undefined) throw new LabError('internal', 'The lab has no nodes.');
  const lacking = places.filter(({ node }) => !configured.has(node));
  const ran = membersOf(lab.found).nodes.some(({ state }) => state !== 'created');
  const names = places.map(({ node }) => node);
  const balances = lab.found.nodes.some((node) => isBalancer(node) && node.state !== 'created');
  const prepare = (runs: boolean) =>
    prepareSteps(first.node, masterIp(subnets, settings), settings, runs, runs ? lab.view : null);
  const health = healthStep(names, settings.demo);
  return [
    ...(configured.size === 0 ? [] : returnSteps(lab.view, names, noConsent)),
    ...imageAndNetworkSteps(request, subnets, 'pacemaker', pacemakerNode(request, image)),
    ...(settings.balanced ? [balancerImageStep(lab)] : []),
    allNodesStep(lab, settings, places),
    ...tlsSteps(settings, lacking, configured.size === 0),
    ...(lacking.length === 0 || configured.size === 0 ? [] : authSteps(first.node, lacking)),
    ...(configured.size === 0
      ? [...setupSteps(request, first.node, places, settings, ran), ...prepare(false), startStep(names)]
      : [...shareSteps(first.node, without), startStep(names.filter((node) => configured.has(node)))]),
    propertiesStep(first.node, settings),
    ...(configured.size === 0 ? [] : [...lacking.map((place) => joinStep(first.node, place)), ...prepare(true)]),
    ...(settings.balanced
      ? [configureStep('Configure the servers in HAProxy', names, subnets, settings, { reload: balances })]
      : []),
    pushStep(first.node),
    promotedStep(first.node, names, masterIp(subnets, settings), settings),
    clientsStep(places, masterIp(subnets, settings), settings),
    health,
    ...writeSteps(first.node, masterIp(subnets, settings), settings),
    ...packetSteps(lab, places, settings.demo, health),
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
    tag: balancerTag(lab),
    vm: lab.request.vm,
  };
}

/** Starts all nodes in one step, so a lab with a node that was never started was never set up. */
function allNodesStep(lab: OvnLab, settings: PacemakerSettings, places: readonly OvnPlace[]): Step {
  const nodes = places.map((place) => nodeSpec(lab.request, place, pacemakerNode(lab.request, lab.image)));
  const beside = settings.balanced ? ` and the ${balancer}` : '';
  return {
    kind: 'nodes',
    id: 'nodes',
    title: `Start ${places.length} nodes${beside}`,
    timeout: 120_000,
    nodes: settings.balanced ? [...nodes, balancerSpec(lab, settings)] : nodes,
  };
}

/**
 * Nodes in Corosync's configuration, according to those that respond.
 * @throws LabError 'source/silent' if a running node does not respond
 */
export function configuredOf({ found, view }: LabNow): ReadonlySet<string> {
  const replicas = view?.databases.find(({ id }) => id === 'corosync')?.replicas ?? [];
  const configured = new Set(replicas.flatMap(({ servers }) => servers.flatMap(({ node }) => node ?? [])));
  if (configured.size > 0 || view === null) return configured;
  const ran = membersOf(found)
    .nodes.filter(({ state }) => state === 'running')
    .map(({ node }) => node);
  const silent = ran.filter(
    (name) =>
      view.nodes.find((node) => node.name === name)?.answers.answers !== true ||
      // Its databases may respond before it reports whether there is a cluster.
      replicas.some(({ node, kind, answers }) => node === name && kind === 'unknown' && !answers),
  );
  if (silent.length === 0) return configured;
  throw new LabError(
    'source/silent',
    `It is unknown whether there is a cluster, because ${silent.join(', ')} did not respond.`,
    {
      fix: `Try again, because a busy machine responds late. If that does not help, restart ${silent.join(', ')}.`,
    },
  );
}

/** Starts OVN's daemons, which connect to the virtual IP address. */
export function clientsStep(places: readonly OvnPlace[], ip: string, settings: PacemakerSettings): Step {
  const [first] = places;
  const demo = (place: OvnPlace): readonly NodeCommand[] =>
    settings.demo ? [on(place.node, 'workload-ports'), ...(place === first ? [logical(place.node, places)] : [])] : [];
  return commandsStep(
    places.length === 1 ? `clients:${first?.node}` : 'clients',
    "Start OVN's daemons",
    places.map((place) => [
      on(place.node, 'wait-for', '/var/run/openvswitch/db.sock'),
      chassisSettings(place, ip, settings),
      on(place.node, 'sv', 'up', ...clients(settings)),
      mtuCommand(place.node),
      ...demo(place),
    ]),
  );
}

const logical = (node: string, places: readonly OvnPlace[]) =>
  on(node, 'ovn-nbctl', '--timeout=20', ...logicalPorts(places));
