import type { Millis } from '../../../shared/model/observed.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import { getAuxiliaryRole } from '../../engines/labels.ts';
import { getLabelledAddresses } from '../../engines/nodes/addresses.ts';
import type { Observations } from '../observers/observer.ts';
import { joinAdvice } from '../observers/quorum-warnings.ts';
import { pendingMemberRole } from '../../../shared/model/members.ts';

/** How long after its start a node may still be joining. A join takes a few seconds. */
const joinGraceMs = 10_000;

/**
 * Returns the names of the cluster's members, or null while they are unknown. The first case that applies decides:
 * 1. The product keeps a list of members, and an entry of it is current. The members are the listed ones. The list may
 *    have gaps, so the unresponsive nodes that the observer presumes to be members (`possibleMembers`) count too.
 * 2. Every node responds that it has no replica. No cluster has been formed, so there are no members.
 * 3. The product's list is out of date, or the voters of a database are unknown. The result is null.
 * 4. There is no list. The members are the databases' voters, the nodes that need no database server (e.g. a chassis),
 *    and the members without a vote (`otherMembers`, e.g. a learner).
 */
export function findMemberNodes(observations: Observations): ReadonlySet<string> | null {
  const { members = [], databases, nodesWithoutServer = [], otherMembers = [], possibleMembers = [] } = observations;
  const isMemberListCurrent = members.some((member) => member.answers);
  if (isMemberListCurrent) {
    // An entry that the product has not given a role yet is not a member.
    const membersWithRole = members.filter(({ role }) => role !== pendingMemberRole);
    return new Set([...membersWithRole.map(({ node, name }) => node ?? name), ...possibleMembers]);
  }
  const allReplicas = databases.flatMap(({ replicas }) => replicas);
  const isUnformed = allReplicas.length > 0 && allReplicas.every(({ kind, answers }) => answers && kind === 'none');
  if (isUnformed) return new Set();
  const quorums = databases.map(getQuorum);
  const hasStaleMemberList = members.length > 0;
  const areQuorumsUnknown = quorums.length === 0 || quorums.some((quorum) => quorum.state === 'unknown');
  if (hasStaleMemberList || areQuorumsUnknown) return null;
  return new Set([...quorums.flatMap((quorum) => quorum.members), ...nodesWithoutServer, ...otherMembers]);
}

/**
 * Returns the nodes that are known not to be members. Also compares addresses, because users can choose any member
 * names when they form a cluster by hand.
 */
export function findNonMembers(nodes: readonly FoundNode[], observations: Observations | null): ReadonlySet<string> {
  const memberNames = observations === null ? null : findMemberNodes(observations);
  if (observations === null || memberNames === null) return new Set();
  const isInMemberList = (node: FoundNode) =>
    (observations.members ?? []).some(
      (member) =>
        (member.node ?? member.name) === node.node ||
        [...getLabelledAddresses(node).values()].some((address) => member.address.startsWith(`${address}:`)),
    );
  const nonMembers = nodes.filter(
    (node) => getAuxiliaryRole(node.labels) === null && !memberNames.has(node.node) && !isInMemberList(node),
  );
  return new Set(nonMembers.map(({ node }) => node));
}

/**
 * Warns about running nodes that are not members, if the cluster has members. An unresponsive node gets the warning
 * too, because in some products nothing listens on a node before it joins. Leaves out auxiliary nodes, nodes that have
 * just started, and nodes for which an observer already has such a warning.
 */
export function listNonMemberWarnings(
  lab: string,
  nodes: readonly FoundNode[],
  observations: Observations,
  now: Millis,
): readonly Warning[] {
  const memberNames = findMemberNodes(observations);
  if (memberNames === null || memberNames.size === 0) return [];
  // A node that is in the member list without a role is not a member yet, but it is about to be one.
  const listedNames = new Set((observations.members ?? []).map(({ name }) => name));
  const alreadyWarnedNodes = new Set(
    observations.warnings.flatMap(({ code, node }) => (isNonMemberCode(code) ? (node ?? []) : [])),
  );
  const hasHadTimeToJoin = ({ since }: FoundNode) => now - (since ?? 0) >= joinGraceMs;
  return nodes
    .filter(({ node }) => !memberNames.has(node) && !listedNames.has(node) && !alreadyWarnedNodes.has(node))
    .filter((one) => one.state === 'running' && getAuxiliaryRole(one.labels) === null && hasHadTimeToJoin(one))
    .map(({ node }) => ({
      code: 'node/not-a-member',
      message: `${node} is running but is not a member.`,
      ...joinAdvice(lab, node),
      node,
    }));
}

/** Whether a warning of an observer is about a node that is not a member, or not any more. */
function isNonMemberCode(code: string): boolean {
  return ['node/not-a-member', 'node/removed', 'replica/kicked'].includes(code);
}
