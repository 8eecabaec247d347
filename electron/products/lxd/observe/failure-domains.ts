import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import { keepsQuorum } from '../../../../shared/verdict/resizing.ts';
import type { ClusterMember } from './cluster-members.ts';

/** The failure domain of members that were not assigned one. They do not necessarily fail together. */
const defaultDomain = 'default';

export interface FailureDomainFacts {
  readonly lab: string;
  readonly database: DatabaseView;
  /** The product's member list, or null while it is unknown. */
  readonly members: readonly ClusterMember[] | null;
  /** Returns the name of the lab node that has this address, or null. */
  readonly findNodeByAddress: (address: string) => string | null;
}

/**
 * Returns a warning if one failure domain (a group of members that are likely to fail together, such as a rack) has so
 * many voters that losing it would lose the quorum. The fix says how to move a vote out of that domain.
 */
export function buildFailureDomainWarnings({
  lab,
  database,
  members,
  findNodeByAddress,
}: FailureDomainFacts): readonly Warning[] {
  const quorum = getQuorum(database);
  const { voting: voters, state, leader } = quorum;
  const domainByNode = new Map(
    (members ?? []).map(
      ({ address, failureDomain }) => [findNodeByAddress(address), failureDomain || defaultDomain] as const,
    ),
  );
  const domainNames = [...new Set(domainByNode.values())].toSorted();
  if (state !== 'quorum' || domainNames.length < 2) return [];
  const listVoters = (domain: string) => voters.filter((node) => domainByNode.get(node) === domain);
  // A domain is critical if the cluster would lose its quorum without the voters in that domain.
  const criticalDomain = domainNames.find(
    (domain) => domain !== defaultDomain && !keepsQuorum(quorum, listVoters(domain)),
  );
  if (criticalDomain === undefined) return [];
  const criticalVoters = listVoters(criticalDomain);
  return [
    {
      code: 'database/one-domain',
      message: `Losing ${criticalDomain} ends the cluster: ${criticalVoters.length} of ${voters.length} votes are there.`,
      fix: describeFix(),
      database: database.id,
    },
  ];

  /** Advises moving a vote if another domain can take it, and otherwise adding members or a third domain. */
  function describeFix(): string {
    const nonVoters = database.replicas
      .filter(({ answers, votes }) => answers && votes === false)
      .map(({ node }) => node);
    // The domains that could take over a vote. Such a domain has a non-voter to promote, and would still have fewer
    // voters than the critical domain has now.
    const receivingDomains = domainNames.filter(
      (domain) =>
        listVoters(domain).length + 1 < criticalVoters.length &&
        nonVoters.some((node) => domainByNode.get(node) === domain),
    );
    const voterToMove = criticalVoters.find((node) => node !== leader) ?? criticalDomain;
    // `move-role` shuts the voter's daemon down, which hands its vote to another member. The daemon is then started
    // again.
    const moveHint = `To move a vote out of ${criticalDomain}: ${quoteRemedy(lab, actionRemedy('move-role', voterToMove))}, then ${quoteRemedy(lab, actionRemedy('start-daemon', voterToMove))}.`;
    const hasOnlyTwoDomains = domainNames.length === 2;
    const thirdDomainHint = 'With two failure domains, one of them always has the majority: use three.';
    if (receivingDomains.length > 0) return hasOnlyTwoDomains ? `${moveHint} ${thirdDomainHint}` : moveHint;
    return hasOnlyTwoDomains ? thirdDomainHint : 'Add members in other failure domains.';
  }
}
