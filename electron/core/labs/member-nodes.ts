import type { Millis } from '../../../shared/model/observed.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import { getAuxiliaryRole } from '../../engines/labels.ts';
import { getLabelledAddresses } from '../../engines/nodes/addresses.ts';
import type { Observations } from '../observers/observer.ts';
import { joinAdvice } from '../observers/quorum-warnings.ts';
import { noRole } from '../../../shared/model/members.ts';

/**
 * How long after its start a node may still be joining, possibly driven by another process. A join takes a few seconds.
 */
const joinGraceMs = 10_000;

/**
 * Returns the names of the cluster's members, or null while the deciding source does not respond.
 * - If the product has a list of members, that list decides. Nodes that may be members (`possibleMembers`) count too.
 * - Otherwise the members are those of its databases, plus `clients` (nodes without a database server, e.g. a chassis)
 *   and `otherMembers` (members that no list of voters has, e.g. a learner).
 */
export function findMemberNodes(observations: Observations): ReadonlySet<string> | null {
  const { members = [], databases, clients = [], otherMembers = [], possibleMembers = [] } = observations;
  if (members.some((member) => member.answers))
    return new Set([...members.filter(({ role }) => role !== noRole).map(({ name }) => name), ...possibleMembers]);
  // If every server responds and none has a replica, there are no members.
  const allReplicas = databases.flatMap(({ replicas }) => replicas);
  if (allReplicas.length > 0 && allReplicas.every(({ kind, answers }) => answers && kind === 'none')) return new Set();
  const quorums = databases.map(getQuorum);
  const hasUnresponsiveMemberList = members.length > 0;
  const areQuorumsUnknown = quorums.length === 0 || quorums.some((quorum) => quorum.state === 'unknown');
  if (hasUnresponsiveMemberList || areQuorumsUnknown) return null;
  return new Set([...quorums.flatMap((quorum) => quorum.members), ...clients, ...otherMembers]);
}

/**
 * Returns the nodes that are known not to be members. Also compares addresses, because users can choose any member
 * names when they form a cluster by hand.
 */
export function findNonMembers(nodes: readonly FoundNode[], observations: Observations | null): ReadonlySet<string> {
  const members = observations === null ? null : findMemberNodes(observations);
  if (observations === null || members === null) return new Set();
  const isListed = (node: FoundNode) =>
    (observations.members ?? []).some(
      (member) =>
        (member.node ?? member.name) === node.node ||
        [...getLabelledAddresses(node).values()].some((address) => member.address.startsWith(`${address}:`)),
    );
  const nonMembers = nodes.filter(
    (node) => getAuxiliaryRole(node.labels) === null && !members.has(node.node) && !isListed(node),
  );
  return new Set(nonMembers.map(({ node }) => node));
}

/**
 * Warns about running nodes that are not members, if the cluster has members. An unresponsive node gets the warning
 * too, because in some products nothing listens on a node before it joins. Leaves out auxiliary nodes, nodes that have
 * just started, and nodes for which an observer already has such a warning.
 */
export function nonMemberWarnings(
  lab: string,
  nodes: readonly FoundNode[],
  observations: Observations,
  now: Millis,
): readonly Warning[] {
  const members = findMemberNodes(observations);
  if (members === null || members.size === 0) return [];
  const listedOrWarned = new Set([
    ...(observations.members ?? []).map(({ name }) => name),
    ...observations.warnings.flatMap(({ code, node }) => (isNonMemberCode(code) ? (node ?? []) : [])),
  ]);
  return nodes
    .filter(({ node }) => !members.has(node) && !listedOrWarned.has(node))
    .filter(({ state, since, labels }) => {
      return state === 'running' && getAuxiliaryRole(labels) === null && now - (since ?? 0) >= joinGraceMs;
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
