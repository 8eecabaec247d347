import type { DatabaseView } from '../../../shared/model/database.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';

/**
 * Remembers which databases have ever been writable. A deploy sets up the clients' address last, so an outage before
 * that is expected, and no fault.
 */
export class FirstWrites {
  readonly #writable = new Set<string>();

  /**
   * Marks an outage as `initial` if a run is in progress and the database has never been writable.
   * @param isRunActive whether a run is changing the lab
   */
  mark(databases: readonly DatabaseView[], isRunActive: boolean): readonly DatabaseView[] {
    return databases.map((database) => {
      const { id, outage } = database;
      if (!isRunActive || (outage === undefined && getQuorum(database).leader !== null)) this.#writable.add(id);
      return outage === undefined || this.#writable.has(id)
        ? database
        : { ...database, outage: { ...outage, initial: true as const } };
    });
  }
}
