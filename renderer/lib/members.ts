import type { LabView } from '../../shared/model/lab.ts';
import type { MemberView } from '../../shared/model/member-view.ts';

/** Whether the status of a member means that it is fine: MicroOVN prints `ONLINE`, LXD and Incus `Online`. */
export function isOnline(status: string | null | undefined): boolean {
  return status?.toUpperCase() === 'ONLINE';
}

/** The products' name for the location of a member, which they use to spread copies. */
export const domainLabel = 'Failure domain';

/** The failure domain of each node. Empty if all nodes have the same one. */
export function domainsOf(members: readonly MemberView[]): ReadonlyMap<string, string> {
  const domains = members.flatMap(({ name, failureDomain }) =>
    failureDomain === undefined ? [] : [[name, failureDomain] as const],
  );
  return new Set(domains.map(([, value]) => value)).size > 1 ? new Map(domains) : new Map();
}

/** Facts that are the same for all members, so that they are shown once. Empty for fewer than two members. */
export function commonFacts(members: readonly MemberView[]): readonly string[] {
  const [first, ...rest] = members.map(factsOf);
  if (first === undefined || rest.length === 0) return [];
  return first.filter((fact) => rest.every((other) => other.includes(fact)));
}

/**
 * The facts below a member in the list: those that differ between members, without ids. Ids are different for each
 * member, and say nothing about its state.
 */
export function distinctFacts(member: MemberView, members: readonly MemberView[]): readonly string[] {
  const ofAll = commonFacts(members);
  const isId = (label: string): boolean =>
    members.length > 2 && new Set(members.map((one) => valueOf(one, label))).size === members.length;
  const { facts = [], ...rest } = member;
  return factsOf({ ...rest, facts: facts.filter(({ label }) => !isId(label)) }).filter((fact) => !ofAll.includes(fact));
}

const valueOf = ({ facts = [] }: MemberView, label: string) => facts.find((one) => one.label === label)?.value;

/** The message about a member's status, then its facts with their labels. */
function factsOf({ message, facts = [] }: MemberView): readonly string[] {
  return [
    ...(message === undefined || message === '' ? [] : [message]),
    ...facts.map(({ label, value }) => `${label} ${value}`),
  ];
}

/** Whether no node has joined a cluster yet. The user then creates the cluster by hand. */
export function isUnformed(view: LabView): boolean {
  const replicas = view.databases.flatMap((database) => database.replicas);
  return (
    view.runId === null &&
    replicas.some(({ answers }) => answers) &&
    replicas.every(({ answers, kind }) => !answers || kind === 'none')
  );
}
