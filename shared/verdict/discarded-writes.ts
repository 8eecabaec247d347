import type { DatabaseView } from '../model/database.ts';
import { isCutFrom } from '../model/replica.ts';
import { getTally } from './quorum.ts';
import type { Remedy } from './remedy.ts';
import { getRolePhrases } from './role-phrases.ts';

/**
 * Says what a repair costs if it brings back a primary that a failover manager has replaced. Null if it brings back no
 * such replica. The sentence is conditional, because a demoted primary looks like any other standby.
 */
export function describeDiscardedWrites(databases: readonly DatabaseView[], remedy: Remedy): string | null {
  for (const database of databases) {
    const { leader } = getTally(database);
    if (database.promotedBy === undefined || leader === null) continue;
    const [first, ...others] = listReturningNodes(database, leader, remedy);
    if (first === undefined) continue;
    const subject = others.length === 0 ? first : 'one of the returning nodes';
    const { activeNoun } = getRolePhrases(database);
    return `If ${subject} was the ${activeNoun}, ${database.promotedBy} discards the writes that only it has.`;
  }
  return null;
}

function listReturningNodes({ replicas }: DatabaseView, leader: string, remedy: Remedy): readonly string[] {
  const bringsNodesBack = remedy.do === 'start' || remedy.do === 'resume' || remedy.do === 'reconnect';
  const healsLinks = remedy.do === 'heal' && remedy.of !== 'disks';
  return replicas
    .filter(({ node }) => node !== leader)
    .filter((one) => (bringsNodesBack ? remedy.nodes.includes(one.node) : healsLinks && isCutFrom(one, leader)))
    .map(({ node }) => node);
}
