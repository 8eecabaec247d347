import type { DatabaseView } from '../model/database.ts';
import type { Tally } from '../model/quorum.ts';
import { formatList } from '../text/sentences.ts';
import { unsatisfiable, type WriteRequirement } from './write-requirements.ts';

/**
 * Requires that each client that knows only some servers keeps one that serves it, unless its own node is lost. The
 * requirements are uncertain, because the other clients can still write. For the same reason, a client that is cut off
 * already has none: that is a fault of one node, and no outage.
 */
export function listRestrictedClientRequirements(
  { restrictedClients = [], short: databaseName }: DatabaseView,
  { leader, voting: workingVoters }: Tally,
): readonly WriteRequirement[] {
  return restrictedClients.flatMap(({ name, node, servers, relays = [], needsLeader }): readonly WriteRequirement[] => {
    const knownVoters = workingVoters.filter((voter) => servers.includes(voter));
    const servingNodes = needsLeader ? knownVoters.filter((voter) => voter === leader) : [...knownVoters, ...relays];
    if (servingNodes.length === 0 || servingNodes.includes(node) || knownVoters.length === workingVoters.length)
      return [];
    return [
      {
        cause: 'restricted-client',
        why: `${name} on ${node} reaches ${databaseName} only through ${formatList([...knownVoters, ...relays], 'or')}`,
        isUncertain: true,
        ...unsatisfiable,
        appliesOnlyIfLost: servingNodes,
        appliesUnlessLost: node,
      },
    ];
  });
}
