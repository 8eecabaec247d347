import { compareNames } from '../../../../shared/text/name-order.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LabDocument } from '../../../../shared/model/recipe.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import type { FoundResources, FoundNode } from '../../../engines/found-resources.ts';
import type { NodeSpec } from '../../../engines/specs.ts';
import { getAuxiliaryRole, labelKeys } from '../../../engines/labels.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import type { HaproxyBackend } from './haproxy/facts.ts';
import { nodeSpec, getNodeAddresses, type NodeKind } from '../../../core/recipes/lab-objects.ts';
import { ovnNetworks, northbound, southbound, type OvnLab, type OvnSubnets } from '../info.ts';
import type { LabContext } from '../../../core/recipes/lab.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import { hasOlderImage } from '../../../core/recipes/service-commands.ts';
import { getVirtualIp } from './commands.ts';
import {
  buildCheckEdit,
  buildHaproxyConfig,
  buildServerEdit,
  type BalancedServer,
  type ServerCheck,
} from './haproxy-config.ts';
import type { PacemakerSettings } from './settings.ts';

/**
 * The name of the auxiliary node that runs HAProxy in front of the databases. It is also the role in that node's label.
 */
export const balancerNode = 'balancer';
/** The folder of the balancer's image. */
export const balancerImage = 'haproxy';

/** HAProxy's backends, with the names in its configuration. */
export const haproxyBackends: readonly HaproxyBackend[] = [
  { name: 'nb', database: northbound.id, databaseShortName: northbound.short },
  { name: 'sb', database: southbound.id, databaseShortName: southbound.short },
];

/** Whether a lab has a load balancer, according to its settings. */
export const hasBalancer = ({ settings }: Pick<LabRequest, 'settings'>): boolean => settings['address'] === 'haproxy';

export const isBalancer = ({ labels }: Pick<FoundNode, 'labels'>): boolean => getAuxiliaryRole(labels) === balancerNode;

/**
 * The titles of two actions. The first weakens HAProxy's health check to a bare connect, and the second restores the
 * full check.
 */
export const connectCheckTitle = 'Let HAProxy only connect';
export const transactCheckTitle = 'Let HAProxy check for the active server';

/** Returns the nodes of a lab without the balancer, which is not a member of the cluster. */
export function excludeBalancer(resources: FoundResources): FoundResources {
  return { ...resources, nodes: resources.nodes.filter((node) => !isBalancer(node)) };
}

/**
 * Declares the balancer's container: one network, and only the rights of a root shell. When idle, it uses 10 MiB
 * and eight processes. The limits leave room for terminals.
 */
const buildBalancerKind = (image: string): NodeKind => ({
  image,
  needs: ['root'],
  maxProcesses: 128,
  labels: { [labelKeys.role]: balancerNode },
  networks: ovnNetworks.filter(({ role }) => role === 'mgmt'),
});
const balancerMemoryMiB = 128;

/**
 * Builds the node specification of the balancer. It has the address that clients and backups connect to.
 * @throws LabError 'internal' if its image has no tag
 */
export function buildBalancerSpec(lab: OvnLab, settings: PacemakerSettings): NodeSpec {
  const labNode = { node: balancerNode, number: 0, addressByRole: { mgmt: getVirtualIp(lab.subnets, settings) } };
  return { ...nodeSpec(lab.request, labNode, buildBalancerKind(getBalancerTag(lab))), memoryMiB: balancerMemoryMiB };
}

export function getBalancerTag({ otherImages }: Pick<LabContext, 'otherImages'>): string {
  const tag = otherImages?.get(balancerImage);
  if (tag === undefined) throw new LabError('internal', 'The image of the balancer has no tag.');
  return tag;
}

const configFile = '/etc/haproxy/haproxy.cfg';

/**
 * A step that writes HAProxy's first configuration, with these nodes as servers. HAProxy finds the active server by the
 * health check.
 */
export function configureHaproxyStep(
  nodes: readonly string[],
  lab: BalancedLab,
  settings: PacemakerSettings,
  shouldReload: boolean,
): Step {
  const write = {
    ...nodeCommand(balancerNode, 'dd', 'status=none', `of=${configFile}.new`),
    stdin: [buildHaproxyConfig(listServers(nodes, lab.subnets), settings)],
  };
  const commands = [write, ...installCommands, ...(shouldReload ? [buildReloadCommand(lab)] : [])];
  return commandsStep('balancer', 'Configure the servers in HAProxy', [commands], {
    timeout: 30_000,
    note: checkNotes.transact,
  });
}

/** A step that makes these nodes the servers in HAProxy's configuration, and keeps its other settings. */
export function editHaproxyServersStep(
  title: string,
  nodes: readonly string[],
  lab: BalancedLab,
  serversOnRollback?: readonly string[],
): Step {
  const buildCommandsFor = (names: readonly string[]) =>
    buildEditCommands(lab, buildServerEdit(listServers(names, lab.subnets)));
  return commandsStep('balancer', title, [buildCommandsFor(nodes)], {
    timeout: 30_000,
    ...(serversOnRollback === undefined ? {} : { undo: buildCommandsFor(serversOnRollback) }),
  });
}

/** A step that replaces the health check in HAProxy's configuration, and keeps its other settings. */
export const editHaproxyCheckStep = (title: string, check: ServerCheck, lab: BalancedLab): Step =>
  commandsStep('balancer', title, [buildEditCommands(lab, buildCheckEdit(check))], {
    timeout: 30_000,
    note: checkNotes[check],
  });

type BalancedLab = Pick<OvnLab, 'subnets' | 'resources'>;

const listServers = (nodes: readonly string[], subnets: OvnSubnets): readonly BalancedServer[] =>
  nodes.map((node) => ({ name: node, address: getNodeAddresses(node, subnets).addressByRole.mgmt }));

const buildEditCommands = (lab: BalancedLab, perlProgram: string): readonly NodeCommand[] => [
  nodeCommand(balancerNode, 'cp', '-p', configFile, `${configFile}.new`),
  nodeCommand(balancerNode, 'perl', '-0777', '-pi', '-e', perlProgram, `${configFile}.new`),
  ...installCommands,
  buildReloadCommand(lab),
];

/** HAProxy validates a configuration before it replaces the old one, because it does not start without one. */
const installCommands = [
  nodeCommand(balancerNode, 'haproxy', '-c', '-f', `${configFile}.new`),
  nodeCommand(balancerNode, 'mv', '-f', `${configFile}.new`, configFile),
];

/** After a reload, HAProxy keeps its current connections for 5 s. `sv 2` sends SIGUSR2, which makes it reload. */
const buildReloadCommand = ({ resources }: BalancedLab): NodeCommand =>
  nodeCommand(
    balancerNode,
    ...(hasOlderImage(resources.nodes, balancerNode) ? ['sv', '2'] : ['systemctl', 'reload']),
    'haproxy',
  );

/** What the user is told about each health check. */
const checkNotes: Readonly<Record<ServerCheck, string>> = {
  transact:
    'The documentation of OVN says that backups do not listen. They do if they were started before any server was promoted. HAProxy therefore sends each server a delete that matches nothing: the active one returns 0, a backup refuses.',
  connect: 'This would work if backups did not listen: every server that accepts a connection counts as active.',
};

/**
 * Checks that the balancer runs, if the lab has one, so that its configuration can be changed.
 * @throws LabError 'node/not-running' if it does not
 */
export function assertBalancerRunning(request: LabRequest, { nodes }: FoundResources): void {
  if (!hasBalancer(request)) return;
  const balancer = nodes.find(isBalancer);
  if (balancer?.state === 'running') return;
  const notRunningError = (state: string, fix: string) =>
    new LabError('node/not-running', `${balancerNode} ${state}, but its configuration must be changed.`, { fix });
  if (balancer === undefined) throw notRunningError('is gone', 'Finish the lab.');
  if (balancer.state === 'paused') throw notRunningError('is paused', `Resume ${balancerNode}.`);
  throw notRunningError('does not run', `Start ${balancerNode}.`);
}

/**
 * Returns haproxy.cfg for the current members, as a deploy writes it, for the user to view. The node's file may have
 * been edited since. Returns nothing for a lab without a load balancer.
 */
export function listBalancerDocuments(
  request: LabRequest,
  settings: PacemakerSettings,
  subnets: OvnSubnets,
  resources: FoundResources,
): readonly LabDocument[] {
  if (!hasBalancer(request)) return [];
  const names = excludeBalancer(resources)
    .nodes.map(({ node }) => node)
    .toSorted(compareNames);
  const text = buildHaproxyConfig(listServers(names, subnets), settings);
  const note = `Written by the deploy for all members. "${connectCheckTitle}" removes its health check until "${transactCheckTitle}" runs. Your own changes are not shown here. ${checkNotes.transact}`;
  return [{ name: 'haproxy.cfg', node: balancerNode, text, note }];
}
