import type { DatabaseView } from '../model/database.ts';
import type { LabView } from '../model/lab.ts';

/** Returns how long a leader can be silent before it is replaced, or null if that was not observed. */
export function findFailureTimeoutMs(view: Pick<LabView, 'databases'>, database: DatabaseView): number | null {
  // The members of a leaderless manager hold no elections, so their timeout is the one for the primary.
  const watchers = view.databases.find(({ id, traits }) => traits.leaderless && database.promotionNeeds?.includes(id));
  return database.electionTimer ?? database.failureTimeoutMs ?? watchers?.failureTimeoutMs ?? null;
}
