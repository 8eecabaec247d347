import { activityOf } from './activity.ts';
import { databaseNeeds } from './database-needs.ts';
import { hasVotes, type DatabaseView } from '../model/database.ts';
import type { Quorum, Tally } from '../model/quorum.ts';
import { marginOf } from './needs.ts';
import { votesOf } from './votes.ts';

/** Which copies of a database work and lead now. */
export const tallyOf = oncePerView((database): Tally =>
  hasVotes(database) ? votesOf(database) : activityOf(database),
);

/** Calculates the quorum of a database. */
export const quorumOf = oncePerView((database): Quorum => {
  const tally = tallyOf(database);
  // An election ends by itself, and the votes already say what can fail afterwards.
  const works = tally.state === 'quorum' || (tally.state === 'no-leader' && tally.votes);
  return { ...tally, canLose: works ? marginOf(databaseNeeds(database, tally)) : 0 };
});

/** A view never changes, and nearly every warning and every part of a screen asks about it. */
function oncePerView<T extends object>(calculate: (database: DatabaseView) => T): (database: DatabaseView) => T {
  const known = new WeakMap<DatabaseView, T>();
  return (database) => {
    let result = known.get(database);
    if (result === undefined) known.set(database, (result = calculate(database)));
    return result;
  };
}
