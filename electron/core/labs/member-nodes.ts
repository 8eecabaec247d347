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
 * Returns the names of the cluster's members, or null while they are unknown.
 * - If the product has a member list, that list decides. Nodes that may be members count too.
 * - Otherwise the members are the databases' voters, the nodes that need no database server (e.g. a chassis), and the
 *   members that no list of voters names (e.g. a learner).
 */
export function findMemberNodes(observations: Observations): ReadonlySet<string> | null {
  const {
    members: memberList = [],
    databases,
    nodesWithoutServer = [],
    otherMembers: unlistedMembers = [],
    possibleMembers = [],
  } = observations;
  const isMemberListCurrent = memberList.some((member) => member.answers);
  if (isMemberListCurrent)
    return new Set([
      ...memberList.filter(({ role }) => role !== pendingMemberRole).map(({ name }) => name),
      ...possibleMembers,
    ]);
  // If every server responds and none has a replica, there are no members.
  const allReplicas = databases.flatMap(({ replicas }) => replicas);
  if (allReplicas.length > 0 && allReplicas.every(({ kind, answers }) => answers && kind === 'none')) return new Set();
  const quorums = databases.map(getQuorum);
  const hasStaleMemberList = memberList.length > 0;
  const areQuorumsUnknown = quorums.length === 0 || quorums.some((quorum) => quorum.state === 'unknown');
  if (hasStaleMemberList || areQuorumsUnknown) return null;
  return new Set([...quorums.flatMap((quorum) => quorum.members), ...nodesWithoutServer, ...unlistedMembers]);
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
  const listedOrWarned = new Set([
    ...(observations.members ?? []).map(({ name }) => name),
    ...observations.warnings.flatMap(({ code, node }) => (isNonMemberCode(code) ? (node ?? []) : [])),
  ]);
  return nodes
    .filter(({ node }) => !memberNames.has(node) && !listedOrWarned.has(node))
    .filter(({ state, since: startedAt, labels }) => {
      return state === 'running' && getAuxiliaryRole(labels) === null && now - (startedAt ?? 0) >= joinGraceMs;
    })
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
