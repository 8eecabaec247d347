import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { advisePlacement } from '../../../../shared/verdict/placement.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import type { ClusterMember } from './cluster-members.ts';
import { noZone, toZoneField } from '../../../../shared/model/zone-layout.ts';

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
 * many voters that losing it would lose the quorum. The rule is that of zones. The fix adds LXD's way to move a vote.
 */
export function buildFailureDomainWarnings({
  lab,
  database,
  members,
  findNodeByAddress,
}: FailureDomainFacts): readonly Warning[] {
  const nodes = (members ?? []).flatMap(({ address, failureDomain }) => {
    const name = findNodeByAddress(address);
    const replica = database.replicas.find(({ node }) => node === name);
    const state = replica?.answers === true && replica.cut !== true ? ('running' as const) : ('stopped' as const);
    return name === null ? [] : [{ name, state, ...toZoneField(failureDomain || noZone) }];
  });
  const placement = advisePlacement({ state: 'complete', nodes, databases: [database] });
  // Whoever puts all members into one domain does not expect to survive its loss.
  if (placement === null || nodes.every((node) => node.zone === placement.zone)) return [];
  const { zone, reason, advice, receivingZones } = placement;
  const { voting, leader } = getQuorum(database);
  const voter = nodes.find((node) => node.zone === zone && node.name !== leader && voting.includes(node.name))?.name;
  const hasSuccessor = database.replicas.some(
    ({ node, answers, votes }) =>
      answers && votes === false && nodes.some((one) => one.name === node && receivingZones.includes(one.zone ?? '')),
  );
  // `move-role` shuts the voter's daemon down, which hands its vote to a member in a domain with fewer voters.
  const commands =
    voter === undefined || !hasSuccessor
      ? ''
      : ` To move a vote: ${quoteRemedy(lab, actionRemedy('move-role', voter))}, then ${quoteRemedy(lab, actionRemedy('start-daemon', voter))}.`;
  return [
    {
      code: 'database/one-domain',
      message: `Losing ${zone} ends the cluster: ${reason}.`,
      fix: `${advice}${commands}`,
      database: database.id,
    },
  ];
}
