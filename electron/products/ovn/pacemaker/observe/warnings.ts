import { holdersOf } from '../../../../../shared/model/holders.ts';
import type { Warning } from '../../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../../shared/verdict/quorum.ts';
import { adviseCommand } from '../../../../../shared/verdict/remedy.ts';
import { listed, plural } from '../../../../../shared/text/sentences.ts';
import type { Lasts } from '../../../../observe/lasting.ts';
import { disagreement, impairments, remedies } from '../../../../observe/quorum-remedies.ts';
import { bestReport, reportedRoles, silentNodes } from './node-reports.ts';
import { resourceWarnings } from './resource-warnings.ts';
import type { WarningFacts } from './warning-facts.ts';

/** Milliseconds that a problem must last before it is shown. A failover promotes, moves the address and notifies the others step by step. */
const delays = { differ: 6000, outsider: 5000, silent: 5000, address: 3000 };

/** All warnings about the cluster. */
export function pacemakerWarnings(facts: WarningFacts, lasts: Lasts): readonly Warning[] {
  const warnings = [
    ...quorumWarning(facts),
    ...silence(facts, lasts),
    ...disagreement(facts.corosync, lasts),
    ...split(facts),
    // Causes come before their effects.
    ...resourceWarnings(facts),
    ...addresses(facts, lasts),
    ...differing(facts, lasts),
    ...outsiders(facts, lasts),
  ];
  return [...warnings, ...impaired(facts, warnings)];
}

/** Servers whose role differs from what Pacemaker says, and backups that replicate nothing. Pacemaker itself notices neither. */
function differing({ roles, reports, resource, reasons }: WarningFacts, lasts: Lasts): readonly Warning[] {
  const reported = reportedRoles(reports).filter((one) => one.resource === resource);
  const clone = reasons?.cib?.resources.find(({ id }) => id === resource)?.clone ?? resource;
  return roles.flatMap(({ database, short, node, state, line }) => {
    const role = reported.find((one) => one.node === node)?.role;
    const expected = role === 'Promoted' ? 'active' : role === 'Unpromoted' ? 'backup' : null;
    if (expected === null) return [];
    const replicates = state === 'active' || line?.startsWith('replicating: ') === true;
    if (state === expected && replicates) return [];
    if (!lasts(`${database} ${node} ${role} ${state}`, delays.differ)) return [];
    const problem =
      state === expected
        ? `replicates nothing, and Pacemaker does not notice. Its status is \`${line ?? state}\``
        : `is ${state === 'active' ? 'active' : 'a backup'}, but Pacemaker lists ${resource} there as ${role}`;
    return [
      {
        code: 'resource/role-differs',
        message: `${short} on ${node} ${problem}.`,
        ...adviseCommand(`pcs resource restart ${clone} ${node}`),
        node,
        database,
      },
    ];
  });
}

/** Clients only know this address. */
function addresses({ entities, reports, databases }: WarningFacts, lasts: Lasts): readonly Warning[] {
  if (bestReport(reports) === null) return [];
  return entities
    .filter((entity) => entity.kind === 'address' && holdersOf(entity).length === 0)
    .filter(() => databases.some((database) => quorumOf(database).leaders.length > 0))
    .filter(({ name }) => lasts(`address ${name}`, delays.address))
    .map(({ name }) => ({
      code: 'address/nowhere',
      message: `No node has the address of ${name}, so clients cannot reach the databases.`,
      ...adviseCommand(`pcs resource refresh ${name}`),
    }));
}

function silence({ reports }: WarningFacts, lasts: Lasts): readonly Warning[] {
  const silent = silentNodes(reports);
  const [node] = silent;
  if (node === undefined || !lasts('silent', delays.silent)) return [];
  const message = `Pacemaker runs on ${listed(silent)} but has not responded for ${delays.silent / 1000} s, so the state of the cluster is unknown.`;
  return [{ code: 'cluster/silent', message, fix: `On ${node}: crm_mon -1`, node }];
}

function outsiders({ running, reports }: WarningFacts, lasts: Lasts): readonly Warning[] {
  const members = bestReport(reports)?.opinion?.pacemaker?.nodes.map(({ name }) => name);
  if (members === undefined) return [];
  return running
    .filter((node) => !members.includes(node) && lasts(`outsider ${node}`, delays.outsider))
    .map((node) => ({
      code: 'node/not-a-member',
      message: `${node} is running, but is not a member of the cluster.`,
      fix: 'Finish the lab, or remove the node.',
      remedies: [{ do: 'finish' }],
      node,
    }));
}

/** Why nodes do not vote or cannot take over. Each reason is shown once, and only if no other warning has the same fix. */
function impaired({ corosync, databases }: WarningFacts, others: readonly Warning[]): readonly Warning[] {
  const fixes = new Set(others.map(({ fix }) => fix).filter((fix) => fix !== undefined));
  const all = [corosync, ...databases]
    .flatMap(impairments)
    // The databases have warnings of their own about everything else.
    .filter(({ code }) => code === 'replica/offline' || code === 'replica/blocked')
    .filter(({ fix }) => fix === undefined || !fixes.has(fix));
  return all.filter(({ message }, index) => all.findIndex((one) => one.message === message) === index);
}

function quorumWarning({ corosync, reports }: WarningFacts): readonly Warning[] {
  const quorum = quorumOf(corosync);
  if (quorum.state !== 'lost') return [];
  const policy = reports.find(({ answers }) => answers)?.opinion?.pacemaker?.noQuorumPolicy ?? 'stop';
  const effect = {
    stop: 'Pacemaker stops all resources',
    freeze: 'Pacemaker starts no further resources',
    ignore: 'Pacemaker continues anyway',
    demote: 'Pacemaker demotes promoted resources and stops all others',
    suicide: 'Pacemaker fences the nodes',
  }[policy];
  const fix = remedies(corosync, quorum);
  const { answering, voters, needed } = quorum;
  return [
    {
      code: 'database/no-quorum',
      message: `The cluster has no quorum: ${answering} of ${voters} nodes ${plural(answering, 'responds', 'respond')}, ${needed} are needed. ${effect === undefined ? '' : `${effect} `}(no-quorum-policy=${policy}).`,
      ...(fix === '' ? {} : { fix }),
      database: corosync.id,
    },
  ];
}

/** Nodes that are promoted at the same time, or have the same address. Each is right about itself. */
function split({ reports, entities, corosync }: WarningFacts): readonly Warning[] {
  const promoted = new Map<string, readonly string[]>();
  for (const { resource, role, node, by } of reportedRoles(reports))
    if (role === 'Promoted' && node === by) promoted.set(resource, [...(promoted.get(resource) ?? []), node]);
  const holders = entities
    .filter(({ kind }) => kind === 'address')
    .map((address) => ({
      name: address.name,
      nodes: holdersOf(address).filter((node) => reports.some((one) => one.node === node && one.answers)),
    }));
  return [
    ...[...promoted]
      .filter(([, nodes]) => nodes.length > 1)
      .map(([resource, nodes]): Warning => ({
        code: 'resource/two-promoted',
        message: `${resource} is promoted on ${listed(nodes)} at the same time, and both take writes: after a network failure, neither side was fenced (stonith-enabled=false).`,
        fix: 'Before you reconnect them, kill the node whose writes can be lost. Then start it: it comes back as a backup. Otherwise Pacemaker chooses which writes are lost.',
        database: corosync.id,
      })),
    ...holders
      .filter(({ nodes }) => nodes.length > 1)
      .map(({ name, nodes }): Warning => ({
        code: 'address/twice',
        message: `${listed(nodes)} both have the address of ${name}. Clients reach the one on their side of the network.`,
        fix: 'Reconnect them.',
        database: corosync.id,
      })),
  ];
}
