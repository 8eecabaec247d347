import type { DatabaseView } from '../model/database.ts';
import { hasElections } from '../model/replication.ts';
import { getQuorum } from './quorum.ts';
import { getRolePhrases } from './role-phrases.ts';

/** A reason to refuse a wipe. */
export interface WipeLoss {
  /** What would be lost, without a full stop. */
  readonly description: string;
  /** What to do instead, as a sentence. */
  readonly advice: string;
}

/**
 * Lists what a database would lose if these nodes were wiped: the primary's latest writes, or a majority of its
 * replicas. Unlike a removal, a wipe performs no switchover, and the cluster continues to count the node as a member.
 */
export function listWipeLosses(database: DatabaseView, nodes: readonly string[]): readonly WipeLoss[] {
  const { short: databaseName, withoutQuorum } = database;
  const { members, voting: workingVoters, leaders, needed: quorumSize } = getQuorum(database);
  if (!hasElections(database))
    return leaders
      .filter((node) => nodes.includes(node))
      .map((node) => ({
        description: `${node} is ${getRolePhrases(database).thePrimary} of ${databaseName}, so its last writes are on no other node, and the others may copy it when it is empty`,
        advice: `Wipe a ${getRolePhrases(database).backupNoun} instead.`,
      }));
  const intactVoterCount = workingVoters.filter((node) => !nodes.includes(node)).length;
  // Clients can write even while such a database has no quorum, so it holds none of their writes.
  const onlyCoordinatesFailover = withoutQuorum !== undefined;
  const wipesMember = members.some((node) => nodes.includes(node));
  if (onlyCoordinatesFailover || intactVoterCount >= quorumSize || !wipesMember) return [];
  return [
    {
      description: `Fewer than a majority of ${databaseName} would keep their copy: ${intactVoterCount} of ${members.length}`,
      advice: 'Repair or add a member first.',
    },
  ];
}
