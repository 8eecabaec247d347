import { getReplicationStatus } from '../../../../shared/verdict/activity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Step, StepOf } from '../../../core/steps/step.ts';
import { describeMembershipMismatch, describeStatusMismatch } from '../../../core/recipes/database-health.ts';
import { describeMissingChassis, describeUnboundPorts } from '../health.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import { haproxyBackends, hasBalancer } from './balancer.ts';
import { formatMasterRemotes, ovndbResource, virtualIpResource } from './commands.ts';
import type { PacemakerSettings } from './settings.ts';
import { tlsOptions } from './tls.ts';
import { describeUnresponsivePacemaker } from './unresponsive.ts';
import { buildWaitForPortCommand } from '../workloads/demo-ports.ts';

/**
 * A step that waits until Pacemaker has promoted one server and the others can connect to it. The server only listens a
 * moment after Pacemaker reports it as started.
 */
export function waitForPromotionStep(
  executingNode: string,
  nodes: readonly string[],
  masterIp: string,
  settings: PacemakerSettings,
): StepOf<'wait'> {
  // Unlike `ovn-nbctl --timeout`, `ovsdb-client wait` retries if the connection is refused.
  const waitForListener = (remote: string, schema: string) =>
    nodeCommand(
      executingNode,
      'ovsdb-client',
      ...tlsOptions(executingNode, settings),
      '--timeout=60',
      'wait',
      remote,
      schema,
      'connected',
    );
  const { nb, sb } = formatMasterRemotes(masterIp, settings);
  return {
    kind: 'wait',
    id: 'promoted',
    title: 'Wait until one server is promoted and the others are connected to it',
    // The timeout allows a busy machine to start and then promote a server.
    timeout: 180_000,
    unmet: (view) => describeMissingPacemakerHealth(view, nodes),
    describeResult: (view) => `${listPromotedNodes(view).join(', ')} is promoted`,
    exportedCommands: [
      nodeCommand(executingNode, 'crm_resource', '--wait', '--timeout=180'),
      waitForListener(nb, 'OVN_Northbound'),
      waitForListener(sb, 'OVN_Southbound'),
    ],
  };
}

/** A step that waits until all databases and chassis work, and the ports of any demo workloads are bound. */
export function pacemakerHealthStep(nodes: readonly string[], hasDemoWorkloads: boolean): StepOf<'wait'> {
  return {
    kind: 'wait',
    id: 'health',
    title: 'Wait for all databases and chassis',
    timeout: 90_000,
    unmet: (view) =>
      describeMissingPacemakerHealth(view, nodes) ??
      describeMissingChassis(view, nodes) ??
      (hasDemoWorkloads ? describeUnboundPorts(view, nodes) : null),
    exportedCommands: nodes.flatMap((node) => [
      nodeCommand(node, 'ovn-sbctl', '--timeout=60', 'wait-until', 'chassis', node),
      ...(hasDemoWorkloads ? [buildWaitForPortCommand(node)] : []),
    ]),
  };
}

/**
 * Returns a step that writes to both databases through the balancer: `ovn-nbctl sync` writes a number to the
 * Northbound, which northd copies to the Southbound. Returns no step without a balancer.
 */
export function buildBalancerWriteSteps(
  executingNode: string,
  masterIp: string,
  settings: PacemakerSettings,
): readonly Step[] {
  if (!settings.hasLoadBalancer) return [];
  const { nb } = formatMasterRemotes(masterIp, settings);
  return [
    commandsStep(
      'write',
      'Write through the balancer',
      [[nodeCommand(executingNode, 'ovn-nbctl', `--db=${nb}`, '--timeout=20', '--wait=sb', 'sync')]],
      {
        timeout: 30_000,
        note: 'The write goes to the Northbound. northd copies it to the Southbound, also through the balancer.',
      },
    ),
  ];
}

/**
 * A wait condition: all these nodes are online, one is promoted and has the address, and all others replicate from it.
 * Returns null if that holds, otherwise what is missing.
 */
export function describeMissingPacemakerHealth(view: LabView, nodes: readonly string[]): string | null {
  return (
    describeUnresponsivePacemaker(view) ??
    describeMembershipMismatch(view, nodes) ??
    describeStatusMismatch(view, 'online') ??
    describeMissingPromotion(view) ??
    describeUnsyncedServers(view, nodes)
  );
}

/** Lists the nodes on which the databases are promoted, as each node itself reports. */
export function listPromotedNodes(view: LabView): readonly string[] {
  // An entity is a Pacemaker resource, and its field `on` lists its state on each node.
  const entity = view.entities?.entities.find(({ name }) => name === ovndbResource);
  return (entity?.on ?? []).filter(({ state }) => state === 'Promoted').map(({ node }) => node);
}

/**
 * A wait condition: one node is promoted, and clients reach it through the virtual IP address or the balancer. Returns
 * null if that holds, otherwise what is missing.
 */
export function describeMissingPromotion(view: LabView): string | null {
  const missingResponse = describeUnresponsivePacemaker(view);
  if (missingResponse !== null) return missingResponse;
  const promotedNodes = listPromotedNodes(view);
  if (promotedNodes.length === 0) return `${ovndbResource} is not promoted on any node yet`;
  if (promotedNodes.length > 1) return `${ovndbResource} is promoted on ${promotedNodes.join(' and ')}`;
  if (hasBalancer(view.request)) return describeWrongBalancing(view, promotedNodes[0] ?? '');
  const virtualIp = view.entities?.entities.find(({ name }) => name === virtualIpResource);
  const virtualIpNodes = (virtualIp?.on ?? []).filter(({ state }) => state === 'Started').map(({ node }) => node);
  if (virtualIpNodes.length === 1 && virtualIpNodes[0] === promotedNodes[0]) return null;
  return `${virtualIpResource} is ${virtualIpNodes.length === 0 ? 'not on any node yet' : `on ${virtualIpNodes.join(' and ')}`}`;
}

/**
 * Returns null if the balancer sends the clients of each backend to the promoted node, otherwise where it sends them.
 */
function describeWrongBalancing(view: LabView, promotedNode: string): string | null {
  for (const { name, databaseShortName } of haproxyBackends) {
    const backend = view.entities?.entities.find((entity) => entity.kind === 'backend' && entity.name === name);
    const targetNodes = (backend?.on ?? []).map(({ node }) => node);
    if (targetNodes.length === 1 && targetNodes[0] === promotedNode) continue;
    return targetNodes.length === 0
      ? `the balancer has no server for ${databaseShortName} yet`
      : `the balancer sends clients of ${databaseShortName} to ${targetNodes.join(' and ')}`;
  }
  return null;
}

/**
 * A wait condition: the promoted node's servers are active, and all others follow them. Returns null if that holds,
 * otherwise what is missing. It checks the databases themselves, because Pacemaker does not notice if a backup
 * replicates nothing.
 */
export function describeUnsyncedServers(view: LabView, nodes: readonly string[]): string | null {
  const promotedNode = listPromotedNodes(view)[0];
  // The protocol `ovsdb-sync` selects OVN's active-backup databases, and leaves out Corosync.
  for (const database of view.databases.filter(({ protocol }) => protocol === 'ovsdb-sync')) {
    for (const node of nodes) {
      const replica = database.replicas.find((candidate) => candidate.node === node);
      if (replica === undefined || !replica.answers) return `${database.short} on ${node} does not respond yet`;
      const expectedRole = node === promotedNode ? 'active' : 'backup';
      if (replica.role !== expectedRole)
        return `${database.short} on ${node} is ${replica.role ?? 'not known'}, not ${expectedRole} yet`;
      const replication = getReplicationStatus(replica, database);
      if (replication !== null && replication.state !== 'follows')
        return `${database.short} on ${node}: ${replication.reason === '' ? (replica.status ?? replication.state) : replication.reason}`;
      if (expectedRole === 'backup' && replica.sync?.behind == null)
        return `${database.short} on ${node} has not been compared with the active copy yet`;
    }
  }
  return null;
}
