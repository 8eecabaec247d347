import { listEntityHolders } from '../../../../../shared/model/holders.ts';
import { toReference, type Warning, type WarningReference } from '../../../../../shared/model/warning.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import { actionRemedy, advise, adviseCommand } from '../../../../../shared/verdict/remedy.ts';
import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import type { HasPersisted } from '../../../../core/observers/problem-debouncer.ts';
import {
  disagreementWarnings,
  listImpairmentWarnings,
  describeMissingVoterRepairs,
} from '../../../../core/observers/quorum-warnings.ts';
import { listPacemakerFailoverWarnings, type WarningWithCommands } from '../failover/warnings.ts';
import { describeDaemonCrash } from './crashing-daemons.ts';
import { listPacemakerDiagnoses } from './diagnoses.ts';
import { listAwaitedFencingWarnings, listFencedNodeWarnings } from './fencing-warnings.ts';
import { chooseBestReport, listReportedRoles, listUnresponsivePacemakers } from './node-reports.ts';
import { findResourceNeeds } from './needed-resources.ts';
import { listResourceWarnings } from './resource-warnings.ts';
import type { PacemakerWarningFacts } from './warning-facts.ts';

/**
 * How long each problem must persist before it is shown. The delays hide the states that a failover passes through, as
 * it promotes a server, moves the address and notifies the other nodes.
 */
const debounceMs = { roleMismatch: 6000, nonMember: 5000, unresponsivePacemaker: 5000, missingAddress: 3000 };

/**
 * Returns all warnings about a Pacemaker cluster. Each node reports its own view of the cluster (`reports`). Where one
 * view has to stand for all, `chooseBestReport` picks it, preferring the side with the quorum. It returns null if
 * Pacemaker responds nowhere.
 * @param hasPersisted tells whether the problem with a given key has existed for a given time
 */
export function listPacemakerWarnings(facts: PacemakerWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  const resourceWarnings = listResourceWarnings(facts, hasPersisted);
  const awaitedFencingWarnings = listAwaitedFencingWarnings(facts, hasPersisted);
  const warnings = [
    ...awaitedFencingWarnings,
    ...listFencedNodeWarnings(facts),
    ...listCrashWarnings(facts),
    ...listQuorumWarnings(facts),
    ...listUnresponsiveWarnings(facts, hasPersisted),
    ...disagreementWarnings(facts.corosync, hasPersisted),
    ...listSplitBrainWarnings(facts),
    ...listDuplicateAddressWarnings(facts),
    // Causes come before their effects.
    ...resourceWarnings.map(({ warning }) => warning),
    ...listMissingAddressWarnings(facts, resourceWarnings, hasPersisted),
    ...listRoleMismatchWarnings(facts, hasPersisted),
    ...listNonMemberWarnings(facts, hasPersisted),
    ...listOfflineWarnings(facts),
  ];
  // The forecast would repeat that Pacemaker waits, or wrongly assume that the fencing succeeds.
  if (awaitedFencingWarnings.length > 0) return warnings;
  const knownWarnings = [...warnings, ...listForecastWarnings(facts, resourceWarnings, hasPersisted)];
  return [...knownWarnings, ...listPacemakerDiagnoses(facts, knownWarnings, hasPersisted)];
}

/**
 * Returns the warnings from the failover forecast. There are none if Pacemaker has stopped acting for lack of a quorum,
 * which has a warning of its own.
 */
function listForecastWarnings(
  { reports, failoverOutlook, databases }: PacemakerWarningFacts,
  otherWarnings: readonly WarningWithCommands[],
  hasPersisted: HasPersisted,
) {
  const pacemakerStatus = chooseBestReport(reports)?.clusterView?.pacemaker;
  if (pacemakerStatus == null) return [];
  const hasStoppedActing = !pacemakerStatus.hasQuorum && pacemakerStatus.noQuorumPolicy !== 'ignore';
  if (hasStoppedActing) return [];
  return listPacemakerFailoverWarnings(
    failoverOutlook,
    { databaseId: databases[0]?.id ?? '', otherWarnings },
    hasPersisted,
  );
}

/**
 * Warns about servers whose role differs from what Pacemaker lists, and about backups that replicate nothing. Pacemaker
 * itself notices neither.
 */
function listRoleMismatchWarnings(
  { lab, selfReportedRoles, reports, databaseResource }: PacemakerWarningFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const pacemakerRoles = listReportedRoles(reports).filter((one) => one.resource === databaseResource);
  return selfReportedRoles.flatMap(({ database, databaseShortName, node, state, sourceStatusLine }) => {
    const role = pacemakerRoles.find((one) => one.node === node)?.role;
    if (role !== 'Promoted' && role !== 'Unpromoted') return [];
    const expectedState = role === 'Promoted' ? 'active' : 'backup';
    const matchesPacemaker = state === expectedState;
    // `sourceStatusLine` is what a backup prints about its replication. It starts like this while that works.
    const isActiveOrReplicating = state === 'active' || sourceStatusLine?.startsWith('replicating: ') === true;
    if (matchesPacemaker && isActiveOrReplicating) return [];
    if (!hasPersisted(`${database} ${node} ${role} ${state}`, debounceMs.roleMismatch)) return [];
    const problem = matchesPacemaker
      ? `replicates nothing, and Pacemaker does not notice. Its status is \`${sourceStatusLine ?? state}\``
      : `is ${state === 'active' ? 'active' : 'a backup'}, but Pacemaker lists ${databaseResource} there as ${role}`;
    return [
      {
        code: 'resource/role-differs',
        message: `${databaseShortName} on ${node} ${problem}.`,
        // After a restart of the promoted node, Pacemaker could promote a backup that lacks writes.
        ...(role === 'Promoted'
          ? { fix: 'Pacemaker recovers the server at its next check of the resource.' }
          : advise(lab, 'Restart the backup', actionRemedy('restart-backup', node))),
        node,
        subjects: [databaseResource],
        // A cut link to the leader would explain why nothing is replicated. The empty `peers` list hides this warning
        // in that case.
        ...(matchesPacemaker ? { peers: [] } : {}),
        database,
      },
    ];
  });
}

/**
 * Warns if a server is active, but no node has the virtual IP address, the only address that clients know. An address's
 * `on` lists where Pacemaker believes it to be, and `listEntityHolders` where it really is. If Pacemaker wrongly
 * believes that it is on some node, a refresh helps. Otherwise the cause is that a resource which
 * the address needs does not run, or else `listForecastWarnings` gives it.
 */
function listMissingAddressWarnings(
  facts: PacemakerWarningFacts,
  resourceWarnings: readonly WarningWithCommands[],
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { addressResources, reports, databases } = facts;
  if (chooseBestReport(reports) === null) return [];
  // A server that is blocked on one node does not keep the address from the active one.
  const stopsAddress = ({ stoppedResource: id }: WarningWithCommands) =>
    id !== undefined && id !== facts.databaseResource && findResourceNeeds(facts).isNeededByAddress(id);
  const cause = resourceWarnings.find(stopsAddress)?.warning;
  // A node that is disconnected loses the address together with its interface.
  const cutLeader = databases
    .flatMap(({ replicas }) => replicas)
    .find(({ leads, cut }) => leads === true && cut === true);
  const otherCause: WarningReference =
    cutLeader === undefined ? { code: 'failover/stuck' } : { code: 'node/away', node: cutLeader.node };
  const followsFrom = cause === undefined ? otherCause : toReference(cause);
  const hasActiveServer = databases.some((database) => getQuorum(database).leaders.length > 0);
  return (
    addressResources
      .filter((entity) => hasActiveServer && listEntityHolders(entity).length === 0)
      // Pacemaker reports the address on its new node a moment before it is seen there, so that starts the time again.
      .filter(({ name, on }) =>
        hasPersisted(`address ${name} ${on.map(({ node }) => node).join()}`, debounceMs.missingAddress),
      )
      .map(({ name, on: believedLocations }) => ({
        code: 'address/nowhere',
        message: `No node has the address of ${name}, so clients cannot reach the databases.${believedLocations.length === 0 ? '' : ` Pacemaker believes that it is on ${formatList(believedLocations.map(({ node }) => node))}.`}`,
        subjects: [name, ...believedLocations.map(({ node }) => node)],
        ...(believedLocations.length === 0 ? { followsFrom } : adviseCommand(`pcs resource refresh ${name}`)),
      }))
  );
}

/** Warns about each daemon that keeps exiting. That needs no other node's view, so it works if all nodes have it. */
function listCrashWarnings({ reports }: PacemakerWarningFacts): readonly Warning[] {
  return reports.flatMap(({ node, crash }): readonly Warning[] => {
    if (crash == null) return [];
    const { message, ...advice } = describeDaemonCrash(node, crash);
    return [{ code: 'replica/crashing', message: `${message}.`, ...advice, node }];
  });
}

const hasCrash = (reports: PacemakerWarningFacts['reports'], node: string | undefined) =>
  reports.some((one) => one.node === node && one.crash != null);

function listUnresponsiveWarnings({ reports }: PacemakerWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  const unresponsiveNodes = listUnresponsivePacemakers(reports);
  const [node] = unresponsiveNodes;
  if (node === undefined || !hasPersisted('silent', debounceMs.unresponsivePacemaker)) return [];
  const message = `Pacemaker runs on ${formatList(unresponsiveNodes)} but has not responded for ${debounceMs.unresponsivePacemaker / 1000} s, so the state of the cluster is unknown.`;
  return [{ code: 'cluster/silent', message, fix: `On ${node}: crm_mon -1`, node, subjects: unresponsiveNodes }];
}

/** Warns about running nodes that Pacemaker does not list as members. */
function listNonMemberWarnings(
  { respondingNodes, reports }: PacemakerWarningFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const members = chooseBestReport(reports)?.clusterView?.pacemaker?.nodes.map(({ name }) => name);
  if (members === undefined) return [];
  return respondingNodes
    .filter((node) => !members.includes(node) && hasPersisted(`outsider ${node}`, debounceMs.nonMember))
    .map((node) => ({
      code: 'node/not-a-member',
      message: `${node} is running, but is not a member of the cluster.`,
      fix: 'Finish the lab, or remove the node.',
      remedies: [{ do: 'finish' }],
      node,
    }));
}

/**
 * Warns about each node that responds but is offline in Pacemaker. Every database has the same warning about such a
 * node, so only the first is kept. Other impairments, and a daemon that keeps exiting, have their own warnings.
 */
function listOfflineWarnings({ corosync, databases, reports }: PacemakerWarningFacts): readonly Warning[] {
  const warnings = [corosync, ...databases]
    .flatMap(listImpairmentWarnings)
    .filter(({ code, node }) => code === 'replica/offline' && !hasCrash(reports, node));
  return warnings.filter(({ message }, index) => warnings.findIndex((one) => one.message === message) === index);
}

function listQuorumWarnings({ corosync, reports }: PacemakerWarningFacts): readonly Warning[] {
  const quorum = getQuorum(corosync);
  if (quorum.state !== 'lost') return [];
  const policy = reports.find(({ answers }) => answers)?.clusterView?.pacemaker?.noQuorumPolicy ?? 'stop';
  const effect = {
    stop: 'Pacemaker stops all resources',
    freeze: 'Pacemaker starts no further resources',
    ignore: 'Pacemaker continues anyway',
    demote: 'Pacemaker demotes promoted resources and stops all others',
    suicide: 'Pacemaker fences the nodes',
  }[policy];
  // No restart brings back a voter whose daemon keeps exiting.
  const members = quorum.members.filter((node) => !hasCrash(reports, node));
  const fix = describeMissingVoterRepairs(corosync, { ...quorum, members });
  const { answering: respondingCount, voters: voterCount, needed: neededCount } = quorum;
  return [
    {
      code: 'database/no-quorum',
      message: `The cluster has no quorum: ${respondingCount} of ${voterCount} nodes ${plural(respondingCount, 'responds', 'respond')}, ${neededCount} are needed. ${effect === undefined ? '' : `${effect} `}(no-quorum-policy=${policy}).`,
      ...(fix === '' ? {} : { fix }),
      subjects: quorum.members.filter((node) => !quorum.voting.includes(node)),
      database: corosync.id,
    },
  ];
}

/**
 * Warns about each resource that is promoted on several nodes at once, which is a split brain. Only what a node reports
 * about itself counts, since its view of the other side of a partition is out of date.
 */
function listSplitBrainWarnings({ reports, corosync }: PacemakerWarningFacts): readonly Warning[] {
  const promotedNodesByResource = new Map<string, readonly string[]>();
  for (const { resource, role, node, reportedBy } of listReportedRoles(reports))
    if (role === 'Promoted' && node === reportedBy)
      promotedNodesByResource.set(resource, [...(promotedNodesByResource.get(resource) ?? []), node]);
  const isOnline = (node: string) =>
    chooseBestReport(reports)?.clusterView?.pacemaker?.nodes.some(({ name, online }) => name === node && online) ===
    true;
  return [...promotedNodesByResource]
    .filter(([, nodes]) => nodes.length > 1)
    .map(([resource, nodes]): Warning => ({
      code: 'resource/two-promoted',
      ...describeTwoPromoted(
        `${resource} is promoted on ${formatList(nodes)} at the same time, and both accept writes`,
        nodes.every(isOnline),
      ),
      subjects: [resource, ...nodes],
      database: corosync.id,
    }));
}

/** Warns about each virtual IP address that several responding nodes have at once, as they do in a split brain. */
function listDuplicateAddressWarnings(facts: PacemakerWarningFacts): readonly Warning[] {
  const { reports, entities, corosync } = facts;
  const isResponding = (node: string) => reports.some((one) => one.node === node && one.answers);
  return entities
    .filter(({ kind }) => kind === 'address')
    .map((address) => ({ name: address.name, nodes: listEntityHolders(address).filter(isResponding) }))
    .filter(({ nodes }) => nodes.length > 1)
    .map(({ name, nodes }): Warning => ({
      code: 'address/twice',
      message: `${formatList(nodes)} both have the address of ${name}. Clients reach the one on their side of the network.`,
      fix: 'Reconnect them.',
      path: { nodes },
      subjects: [name],
      ...(findResourceNeeds(facts).isNeeded(name) ? {} : { informational: true }),
      database: corosync.id,
    }));
}

/**
 * Builds the message and fix of the warning about two promoted nodes.
 * @param areBothOnline whether Pacemaker sees both nodes. If so, the cause is a configuration that allows two promoted
 *   nodes, and not a partition
 */
const describeTwoPromoted = (problem: string, areBothOnline: boolean) =>
  areBothOnline
    ? {
        message: `${problem}.`,
        fix: 'Pacemaker sees both. When it demotes one, the writes that only this one has are lost.',
      }
    : {
        message: `${problem}: after a network failure, neither side was fenced.`,
        fix: 'Before you reconnect them, kill the node whose writes can be lost. Then start it: it comes back as a backup. Otherwise Pacemaker chooses which writes are lost.',
      };
