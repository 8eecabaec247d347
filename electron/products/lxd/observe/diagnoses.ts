import type { Warning } from '../../../../shared/model/warning.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import type { HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import { adviseUnknownCause } from '../../../core/recipes/causes.ts';
import { listVanishedMembers } from './causes.ts';
import type { ClusterMember } from './cluster-members.ts';
import { findLoggedError } from './evidence.ts';
import type { ListedWarning } from './listed-warnings.ts';
import type { LxdWarningFacts, ProductReports } from './warning-facts.ts';

/**
 * Passes on what LXD or Incus itself rates as abnormal, and no other warning covers. Failed operations are left out:
 * their client gets the error, and the product forgets them after 5 s.
 */
export function listLxdDiagnoses(facts: LxdWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  const { members, reports, database, impairments, findNodeByAddress } = facts;
  if (members === null || reports === undefined) return [];
  // What is recorded about a member that is down or impaired is out of date, or follows from that fault.
  const workingMembers = members.flatMap((member) => {
    const replica = database.replicas.find(({ node }) => node === findNodeByAddress(member.address));
    const works = replica?.answers === true && replica.cut !== true && replica.cutFrom === undefined;
    return works && !impairments.has(replica.node) ? [{ ...member, node: replica.node }] : [];
  });
  return [
    ...listStalledHeartbeats(facts, reports, workingMembers, hasPersisted),
    ...reports.listedWarnings.flatMap((warning) => describeListedWarning(facts, warning, workingMembers)),
    ...workingMembers.flatMap((member) => describeStatus(facts, member)),
  ];
}

type WorkingMember = ClusterMember & { readonly node: string };

/**
 * Reports a member list in which the leader itself stays Offline. After an election that is normal, until the new
 * leader has ended a round of heartbeats. It starts one within half the offline threshold, and a round that waits for a
 * dead member can take longer than the whole threshold.
 */
function listStalledHeartbeats(
  { database, sources, evidence }: LxdWarningFacts,
  { offlineThresholdSeconds }: ProductReports,
  members: readonly WorkingMember[],
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { leader } = getQuorum(database);
  const offlineMembers = members.filter(({ status }) => status === 'Offline');
  const leaderMember = offlineMembers.find(({ node }) => node === leader);
  if (leaderMember === undefined || !hasPersisted(`${leader} is Offline`, 2000 * offlineThresholdSeconds)) return [];
  const nodes = offlineMembers.map(({ node }) => node).toSorted();
  const waitsFor = listVanishedMembers(database);
  return [
    {
      code: 'product/diagnosis',
      message: `${sources.productName} calls ${formatList(nodes)} Offline, although ${leader} leads. It places no instance on an Offline member.`,
      ...adviseUnknownCause(`The leader records no heartbeats. The log of ${leader} may say why.`),
      quote: findLoggedError(evidence, (text) => /heartbeat/i.test(text), leaderMember.node) ?? {
        node: leaderMember.node,
        text: leaderMember.message,
      },
      node: leaderMember.node,
      subjects: nodes,
      ...(waitsFor.length > 0 && { waitsFor }),
    },
  ];
}

/** Reports any status but Online. Offline and Blocked are impairments, which have their own warnings. */
function describeStatus({ lab, sources }: LxdWarningFacts, member: WorkingMember): readonly Warning[] {
  const { node, name, status, message } = member;
  if (['Online', 'Offline', 'Blocked'].includes(status)) return [];
  return [
    {
      code: 'product/diagnosis',
      message: `${sources.productName} calls ${node} ${status}: ${message}.`,
      ...(status === 'Evacuated' && {
        fix: `After the maintenance: ${quoteRemedy(lab, actionRemedy('restore', node))}`,
      }),
      node,
      subjects: [name],
      informational: true,
    },
  ];
}

function describeListedWarning(
  { sources: { productName, clientCommand } }: LxdWarningFacts,
  { uuid, type, text, severity, member, object }: ListedWarning,
  members: readonly WorkingMember[],
): readonly Warning[] {
  const node = members.find(({ name }) => name === member)?.node;
  if (member !== '' && node === undefined) return [];
  const subject = `${object === '' ? '' : ` about ${object}`}${node === undefined ? '' : ` on ${node}`}`;
  return [
    {
      code: 'product/diagnosis',
      message: `${productName} warns${subject}: ${type}.${node === undefined ? ` ${text}` : ''}`,
      fix: `Correct what it reports. If that is intended: \`${clientCommand} warning acknowledge ${uuid}\``,
      ...(node !== undefined && { node, quote: { node, text } }),
      subjects: object === '' ? [] : [object],
      ...(severity === 'low' && { informational: true }),
    },
  ];
}
