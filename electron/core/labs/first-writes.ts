import type { DatabaseView } from '../../../shared/model/database.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';

/**
 * Remembers to which databases clients could write. A deploy starts the address of the clients last, so until then
 * their missing access is no fault.
 */
export class FirstWrites {
  readonly #writable = new Set<string>();

  /** Marks outages that a run may only not have ended yet. @param changes whether a run changes the lab */
  mark(databases: readonly DatabaseView[], changes: boolean): readonly DatabaseView[] {
    return databases.map((database) => {
      const { id, outage } = database;
      if (!changes || (outage === undefined && quorumOf(database).leader !== null)) this.#writable.add(id);
      return outage === undefined || this.#writable.has(id)
        ? database
        : { ...database, outage: { ...outage, initial: true as const } };
    });
  }
}
