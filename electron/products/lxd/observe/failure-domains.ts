import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, quoted } from '../../../../shared/verdict/remedy.ts';
import { keepsQuorum } from '../../../../shared/verdict/resizing.ts';
import type { ClusterMember } from './cluster-members.ts';

/** The failure domain of members that were not assigned to one. They do not necessarily fail together. */
const unset = 'default';

export interface DomainFacts {
  readonly lab: string;
  readonly database: DatabaseView;
  /** Null while unknown. */
  readonly members: readonly ClusterMember[] | null;
  /** Node of the lab that has this address. */
  readonly nodeAt: (address: string) => string | null;
}

/** Warns of a failure domain whose loss would end the majority, and says how to move votes out of it. */
export function domainWarning({ lab, database, members, nodeAt }: DomainFacts): readonly Warning[] {
  const quorum = quorumOf(database);
  const { voting, state, leader } = quorum;
  const domains = new Map(
    (members ?? []).map(({ address, failureDomain }) => [nodeAt(address), failureDomain || unset] as const),
  );
  const all = [...new Set(domains.values())].toSorted();
  if (state !== 'quorum' || all.length < 2) return [];
  const votesIn = (domain: string) => voting.filter((node) => domains.get(node) === domain);
  const worst = all.find((domain) => domain !== unset && !keepsQuorum(quorum, votesIn(domain)));
  if (worst === undefined) return [];
  const held = votesIn(worst);
  return [
    {
      code: 'database/one-domain',
      message: `Losing ${worst} ends the cluster: ${held.length} of ${voting.length} votes are there.`,
      fix: fixOf(),
      database: database.id,
    },
  ];

  function fixOf(): string {
    const free = database.replicas.filter(({ answers, votes }) => answers && votes === false).map(({ node }) => node);
    // Moving a vote must not make another domain just as critical.
    const candidates = all.filter(
      (domain) => votesIn(domain).length + 1 < held.length && free.some((node) => domains.get(node) === domain),
    );
    const mover = held.find((node) => node !== leader) ?? worst;
    const move = `To move a vote out of ${worst}: ${quoted(lab, actionRemedy('move-role', mover))}, then ${quoted(lab, actionRemedy('start-daemon', mover))}.`;
    const lacks = all.length === 2 ? 'With two failure domains, one of them always has the majority: use three.' : '';
    if (candidates.length > 0) return `${move} ${lacks}`.trimEnd();
    return lacks === '' ? 'Add members in other failure domains.' : lacks;
  }
}
