import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { StateFile } from './state-file.ts';

/** A store with at most one record for each lab. All methods can throw errors of the file system. */
export interface LabRecords<T> {
  /**
   * Returns a lab's record, or undefined if it has none. The caller validates it, since any version of Quorate may have
   * written it.
   */
  read(lab: string): Promise<unknown>;
  write(lab: string, record: T): Promise<void>;
  /** Removes a lab's record. Succeeds if it has none. */
  remove(lab: string): Promise<void>;
}

/** Stores the records as files `LAB.json` in a folder, which the first write creates. */
export function createLabRecordFiles<T>(folder: string): LabRecords<T> {
  const getFile = (lab: string) => new StateFile(join(folder, `${encodeURIComponent(lab)}.json`));
  return {
    read: (lab) => getFile(lab).readJson(),
    write: (lab, record) => getFile(lab).write(JSON.stringify(record)),
    remove: async (lab) => {
      const file = getFile(lab);
      // Check first, because removing takes the file's lock, which would create the folder.
      if (existsSync(file.path)) await file.remove();
    },
  };
}
