import type { LabView } from '../../shared/model/lab.ts';
import type { MemberView } from '../../shared/model/member-view.ts';

/**
 * Whether the status that a product reports for a cluster member means that it is healthy: MicroOVN prints `ONLINE`,
 * LXD and Incus `Online`.
 */
export function isOnline(status: string | null | undefined): boolean {
  return status?.toUpperCase() === 'ONLINE';
}

/**
 * Lists the facts (labelled values that the product reports) that are the same for all members, so that they are shown
 * only once. Empty for fewer than two members.
 */
export function listCommonMemberFacts(members: readonly MemberView[]): readonly string[] {
  const [firstMemberFacts, ...otherMembersFacts] = members.map(formatFacts);
  if (firstMemberFacts === undefined || otherMembersFacts.length === 0) return [];
  return firstMemberFacts.filter((fact) => otherMembersFacts.every((other) => other.includes(fact)));
}

/**
 * Lists the facts to show below one member: those that differ between members, except ids. With three or more members,
 * a fact counts as an id if every member has a different value. Such a fact says nothing about the member's state.
 */
export function listDistinctMemberFacts(member: MemberView, members: readonly MemberView[]): readonly string[] {
  const commonFacts = listCommonMemberFacts(members);
  const isId = (label: string): boolean =>
    members.length > 2 && new Set(members.map((other) => getFactValue(other, label))).size === members.length;
  const { facts = [], ...memberWithoutFacts } = member;
  const memberWithoutIds = { ...memberWithoutFacts, facts: facts.filter(({ label }) => !isId(label)) };
  return formatFacts(memberWithoutIds).filter((fact) => !commonFacts.includes(fact));
}

const getFactValue = ({ facts = [] }: MemberView, label: string) => facts.find((one) => one.label === label)?.value;

/** Formats the message about a member's status, then its facts with their labels. */
function formatFacts({ message, facts = [] }: MemberView): readonly string[] {
  return [
    ...(message === undefined || message === '' ? [] : [message]),
    ...facts.map(({ label, value }) => `${label} ${value}`),
  ];
}

/** Whether no node has joined a cluster yet, as in a lab whose cluster the user forms by hand. */
export function isClusterUnformed(view: LabView): boolean {
  const replicas = view.databases.flatMap((database) => database.replicas);
  return (
    view.runId === null &&
    // Otherwise a node that does not respond may be a member.
    view.state !== 'unknown' &&
    view.members.length === 0 &&
    replicas.some(({ answers }) => answers) &&
    replicas.every(({ answers, kind }) => !answers || kind === 'none')
  );
}
