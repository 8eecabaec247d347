import type { DatabaseView } from '../../../shared/model/database.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';

/**
 * Remembers which databases have ever been writable. A deploy sets up the clients' address last, so an outage before
 * that is expected, and no fault.
 */
export class FirstWrites {
  readonly #everWritable = new Set<string>();

  /**
   * Marks an outage as `initial` if a run is in progress and the database has never been writable.
   * @param isRunActive whether a run is changing the lab
   */
  mark(databases: readonly DatabaseView[], isRunActive: boolean): readonly DatabaseView[] {
    return databases.map((database) => {
      const { id, outage } = database;
      const isWritableNow = outage === undefined && getQuorum(database).leader !== null;
      // Outside a run, a database is assumed to have been set up, so any later outage is a real one.
      if (!isRunActive || isWritableNow) this.#everWritable.add(id);
      return outage === undefined || this.#everWritable.has(id)
        ? database
        : { ...database, outage: { ...outage, initial: true as const } };
    });
  }
}
