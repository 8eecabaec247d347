import { followingOf } from '../../../../shared/verdict/activity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Step, StepOf } from '../../../core/steps/step.ts';
import { missingMembership, missingStatus } from '../../../core/recipes/database-health.ts';
import { missingChassis, missingPorts } from '../health.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { backends, hasBalancer } from './balancer.ts';
import { remotes, resource, virtualIp } from './commands.ts';
import type { PacemakerSettings } from './settings.ts';
import { tlsOptions } from './tls.ts';
import { unmetResponse } from './unresponsive.ts';
import { waitForPort } from '../workloads/demo-ports.ts';

/**
 * Waits until Pacemaker has promoted one server and the others can connect to it. It listens a moment after Pacemaker
 * reports it as started.
 */
export function promotedStep(
  by: string,
  nodes: readonly string[],
  ip: string,
  settings: PacemakerSettings,
): StepOf<'wait'> {
  // Unlike `ovn-nbctl --timeout`, it retries if the connection is refused.
  const listens = (remote: string, schema: string) =>
    on(by, 'ovsdb-client', ...tlsOptions(by, settings), '--timeout=60', 'wait', remote, schema, 'connected');
  const { nb, sb } = remotes(ip, settings);
  return {
    kind: 'wait',
    id: 'promoted',
    title: 'Wait until one server is promoted and the others are connected to it',
    // As long as a busy machine may need to start and then promote a server.
    timeout: 180_000,
    unmet: (view) => missingHealth(view, nodes),
    tells: (view) => `${promotedIn(view).join(', ')} is promoted`,
    script: [
      on(by, 'crm_resource', '--wait', '--timeout=180'),
      listens(nb, 'OVN_Northbound'),
      listens(sb, 'OVN_Southbound'),
    ],
  };
}

/** Waits until the lab is complete. */
export function healthStep(nodes: readonly string[], demo: boolean): StepOf<'wait'> {
  return {
    kind: 'wait',
    id: 'health',
    title: 'Wait for all databases and chassis',
    timeout: 90_000,
    unmet: (view) =>
      missingHealth(view, nodes) ?? missingChassis(view, nodes) ?? (demo ? missingPorts(view, nodes) : null),
    script: nodes.flatMap((node) => [
      on(node, 'ovn-sbctl', '--timeout=60', 'wait-until', 'chassis', node),
      ...(demo ? [waitForPort(node)] : []),
    ]),
  };
}

/**
 * Writes to both databases through the balancer: `sync` writes a number to the Northbound, which northd copies to the
 * Southbound. Empty without a balancer.
 */
export function writeSteps(by: string, ip: string, settings: PacemakerSettings): readonly Step[] {
  if (!settings.balanced) return [];
  const { nb } = remotes(ip, settings);
  return [
    commandsStep(
      'write',
      'Write through the balancer',
      [[on(by, 'ovn-nbctl', `--db=${nb}`, '--timeout=20', '--wait=sb', 'sync')]],
      {
        timeout: 30_000,
        note: 'The write goes to the Northbound. northd copies it to the Southbound, also through the balancer.',
      },
    ),
  ];
}

/** Null if all these nodes are online, one is promoted and has the address, and all others replicate from it. */
export function missingHealth(view: LabView, nodes: readonly string[]): string | null {
  return (
    unmetResponse(view) ??
    missingMembership(view, nodes) ??
    missingStatus(view, 'online') ??
    missingPromotion(view) ??
    missingCopies(view, nodes)
  );
}

/** Nodes on which the databases are promoted, as each node itself reports. */
export function promotedIn(view: LabView): readonly string[] {
  const entity = view.entities?.entities.find(({ name }) => name === resource);
  return (entity?.on ?? []).filter(({ state }) => state === 'Promoted').map(({ node }) => node);
}

/** Null if one node is promoted and clients reach it, through the address or the balancer. */
export function missingPromotion(view: LabView): string | null {
  const silent = unmetResponse(view);
  if (silent !== null) return silent;
  const promoted = promotedIn(view);
  if (promoted.length === 0) return `${resource} is not promoted on any node yet`;
  if (promoted.length > 1) return `${resource} is promoted on ${promoted.join(' and ')}`;
  if (hasBalancer(view.request)) return unmetBalanced(view, promoted[0] ?? '');
  const address = view.entities?.entities.find(({ name }) => name === virtualIp);
  const at = (address?.on ?? []).filter(({ state }) => state === 'Started').map(({ node }) => node);
  if (at.length === 1 && at[0] === promoted[0]) return null;
  return `${virtualIp} is ${at.length === 0 ? 'not on any node yet' : `on ${at.join(' and ')}`}`;
}

/** Whether the balancer sends clients of each backend to the promoted node. */
function unmetBalanced(view: LabView, promoted: string): string | null {
  for (const { name, short } of backends) {
    const backend = view.entities?.entities.find((one) => one.kind === 'backend' && one.name === name);
    const at = (backend?.on ?? []).map(({ node }) => node);
    if (at.length === 1 && at[0] === promoted) continue;
    return at.length === 0
      ? `the balancer has no server for ${short} yet`
      : `the balancer sends clients of ${short} to ${at.join(' and ')}`;
  }
  return null;
}

/** Checks the databases themselves, because Pacemaker does not notice if a backup replicates nothing. */
export function missingCopies(view: LabView, nodes: readonly string[]): string | null {
  const promoted = promotedIn(view)[0];
  for (const database of view.databases.filter(({ protocol }) => protocol === 'ovsdb-sync')) {
    for (const node of nodes) {
      const replica = database.replicas.find((one) => one.node === node);
      if (replica === undefined || !replica.answers) return `${database.short} on ${node} does not respond yet`;
      const expected = node === promoted ? 'active' : 'backup';
      if (replica.role !== expected)
        return `${database.short} on ${node} is ${replica.role ?? 'not known'}, not ${expected} yet`;
      const following = followingOf(replica, database);
      if (following !== null && following.state !== 'follows')
        return `${database.short} on ${node}: ${following.why === '' ? (replica.status ?? following.state) : following.why}`;
      if (expected === 'backup' && replica.sync?.behind == null)
        return `${database.short} on ${node} has not been compared with the active copy yet`;
    }
  }
  return null;
}
