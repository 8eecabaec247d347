import { compareNames } from '../../../../shared/text/name-order.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LabDocument } from '../../../../shared/model/recipe.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import type { Found, FoundNode } from '../../../engines/found.ts';
import type { NodeSpec } from '../../../engines/specs.ts';
import { auxiliaryRole, label } from '../../../engines/labels.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import type { Backend } from './haproxy/facts.ts';
import { nodeSpec, placeOf, type NodeKind } from '../../../core/recipes/lab-objects.ts';
import { ovnNetworks, northbound, southbound, type OvnLab, type OvnSubnets } from '../info.ts';
import type { Lab } from '../../../core/recipes/lab.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { masterIp } from './commands.ts';
import { haproxyConfig, type BalancedServer, type ServerCheck } from './haproxy-config.ts';
import type { PacemakerSettings } from './settings.ts';

/** Name of the node with HAProxy, which is also the role in its label, and the folder of its image. */
export const balancer = 'balancer';
export const balancerImage = 'haproxy';

/** HAProxy's backends, with the names in its configuration. */
export const backends: readonly Backend[] = [
  { name: 'nb', database: northbound.id, short: northbound.short },
  { name: 'sb', database: southbound.id, short: southbound.short },
];

/** Whether a lab has a load balancer, according to its settings. */
export const hasBalancer = ({ settings }: Pick<LabRequest, 'settings'>): boolean => settings['address'] === 'haproxy';

export const isBalancer = ({ labels }: Pick<FoundNode, 'labels'>): boolean => auxiliaryRole(labels) === balancer;

/** Titles of the actions that replace HAProxy's check by one that is too weak, and back. */
export const plainCheck = 'Let HAProxy only connect';
export const transactCheck = 'Let HAProxy check for the active server';

/** The nodes of a lab without the balancer, which is not a member of the cluster. */
export function membersOf(found: Found): Found {
  return { ...found, nodes: found.nodes.filter((node) => !isBalancer(node)) };
}

/**
 * Only a network: no capabilities, and an unprivileged user. It uses 10 MiB and eight processes when idle. Terminals
 * need some processes too.
 */
const kind = (image: string): NodeKind => ({
  image,
  needs: [],
  pids: 128,
  labels: { [label.role]: balancer },
  networks: ovnNetworks.filter(({ role }) => role === 'mgmt'),
});
const memoryMiB = 128;

/**
 * The node of the balancer. It has the address that clients and backups connect to.
 * @throws LabError 'internal' without the tag of its image
 */
export function balancerSpec(lab: OvnLab, settings: PacemakerSettings): NodeSpec {
  const place = { node: balancer, number: 0, address: { mgmt: masterIp(lab.subnets, settings) } };
  return { ...nodeSpec(lab.request, place, kind(balancerTag(lab))), memoryMiB };
}

export function balancerTag({ otherImages }: Pick<Lab, 'otherImages'>): string {
  const tag = otherImages?.get(balancerImage);
  if (tag === undefined) throw new LabError('internal', 'The image of the balancer has no tag.');
  return tag;
}

const config = '/etc/haproxy/haproxy.cfg';

/**
 * Writes HAProxy's configuration.
 * @param more `reload`: HAProxy is running; it keeps its current connections for 5 s. `before`: the nodes in the
 *   configuration that is written if the step is undone
 */
export function configureStep(
  title: string,
  nodes: readonly string[],
  subnets: OvnSubnets,
  settings: PacemakerSettings,
  more: { id?: string; check?: ServerCheck; reload: boolean; before?: readonly string[] },
): Step {
  const { id = 'balancer', check = 'transact', reload, before } = more;
  const configured = (names: readonly string[]) => configure(serversOf(names, subnets), settings, check, reload);
  return commandsStep(id, title, [configured(nodes)], {
    timeout: 30_000,
    note: noteOf[check],
    ...(before === undefined ? {} : { undo: configured(before) }),
  });
}

const serversOf = (nodes: readonly string[], subnets: OvnSubnets): readonly BalancedServer[] =>
  nodes.map((node) => ({ name: node, address: placeOf(node, subnets).address.mgmt }));

/**
 * HAProxy checks the new configuration before it replaces the old one. Without a configuration, HAProxy does not start.
 */
const configure = (
  servers: readonly BalancedServer[],
  settings: PacemakerSettings,
  check: ServerCheck,
  reload: boolean,
): readonly NodeCommand[] => [
  { ...on(balancer, 'dd', 'status=none', `of=${config}.new`), stdin: [haproxyConfig(servers, settings, check)] },
  on(balancer, 'haproxy', '-c', '-f', `${config}.new`),
  on(balancer, 'mv', '-f', `${config}.new`, config),
  ...(reload ? [on(balancer, 'sv', '2', 'haproxy')] : []),
];

const noteOf: Readonly<Record<ServerCheck, string>> = {
  transact:
    'The documentation of OVN says that backups do not listen. They do if they were started before any server was promoted. HAProxy therefore sends each server a delete that matches nothing: the active one returns 0, a backup refuses.',
  connect: 'This would work if backups did not listen: every server that accepts a connection counts as active.',
};

/** @throws LabError 'node/not-running' if the configuration of the balancer cannot be changed */
export function refuseWithoutBalancer(request: LabRequest, { nodes }: Found): void {
  if (!hasBalancer(request)) return;
  const found = nodes.find(isBalancer);
  if (found?.state === 'running') return;
  const state = found === undefined ? 'is gone' : found.state === 'paused' ? 'is paused' : 'does not run';
  throw new LabError('node/not-running', `${balancer} ${state}, but its configuration must be changed.`, {
    fix:
      found?.state === 'paused'
        ? `Resume ${balancer}.`
        : found === undefined
          ? 'Finish the lab.'
          : `Start ${balancer}.`,
  });
}

/**
 * haproxy.cfg for the current members, as a deploy writes it. An action may have replaced it temporarily. Empty for a
 * lab without a load balancer.
 */
export function balancerDocuments(
  request: LabRequest,
  settings: PacemakerSettings,
  subnets: OvnSubnets,
  found: Found,
): readonly LabDocument[] {
  if (!hasBalancer(request)) return [];
  const names = membersOf(found)
    .nodes.map(({ node }) => node)
    .toSorted(compareNames);
  const text = haproxyConfig(serversOf(names, subnets), settings, 'transact');
  const note = `Written by the deploy for all members. "${plainCheck}" replaces it until "${transactCheck}" runs, or a node is added or removed. ${noteOf.transact}`;
  return [{ name: 'haproxy.cfg', node: balancer, text, note }];
}
