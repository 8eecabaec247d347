import type { DatabaseView } from '../../../shared/model/database.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';

/**
 * Tells a database that a deploy has not finished setting up from one that has failed. A deploy sets up the clients'
 * address last, so an outage is expected until the database has been writable once.
 */
export class InitialOutageTracker {
  readonly #setUpDatabaseIds = new Set<string>();

  /**
   * Returns the databases, and sets `initial` on the outage of each one that is still being set up.
   * @param isRunActive whether a run is changing the lab
   */
  markInitialOutages(databases: readonly DatabaseView[], isRunActive: boolean): readonly DatabaseView[] {
    return databases.map((database) => {
      const { id, outage } = database;
      const isWritableNow = outage === undefined && getQuorum(database).leader !== null;
      // Outside a run, a database is assumed to have been set up, so any later outage is a real one.
      if (!isRunActive || isWritableNow) this.#setUpDatabaseIds.add(id);
      if (outage === undefined || this.#setUpDatabaseIds.has(id)) return database;
      return { ...database, outage: { ...outage, initial: true as const } };
    });
  }
}
