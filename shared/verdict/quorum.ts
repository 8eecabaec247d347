import { tallyActiveReplicas } from './activity.ts';
import { listDatabaseRequirements } from './database-requirements.ts';
import { hasElections } from '../model/replication.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Quorum, Tally } from '../model/quorum.ts';
import { computeMargin } from './write-requirements.ts';
import { isOnSilentNode, tallyWithSilence } from './unobserved.ts';
import { countVotes } from './votes.ts';

/**
 * Returns a database's tally: which replicas currently work, and which lead. A quorum-based database is tallied by its
 * votes, and any other by its active replicas.
 */
export const getTally = memoisePerView((database): Tally => {
  const count = hasElections(database) ? countVotes : tallyActiveReplicas;
  return database.replicas.some(isOnSilentNode) ? tallyWithSilence(database, count) : count(database);
});

/** Returns a database's tally together with `canLose`, the number of further nodes that it can lose. */
export const getQuorum = memoisePerView((database): Quorum => {
  const tally = getTally(database);
  // An election finishes by itself, so the votes already determine what can fail afterwards.
  const isElecting = tally.state === 'no-leader' && tally.votes;
  const hasMargin = tally.state === 'quorum' || isElecting;
  return { ...tally, canLose: hasMargin ? computeMargin(listDatabaseRequirements(database, tally)) : 0 };
});

/**
 * Memoises a calculation per database view. Views are immutable, and nearly every warning and screen needs these
 * results.
 */
function memoisePerView<T extends object>(calculate: (database: DatabaseView) => T): (database: DatabaseView) => T {
  const cache = new WeakMap<DatabaseView, T>();
  return (database) => {
    let result = cache.get(database);
    if (result === undefined) {
      result = calculate(database);
      cache.set(database, result);
    }
    return result;
  };
}
