import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { StateFile } from './state-file.ts';

/** At most one record for each lab. All methods can throw errors of the file system. */
export interface LabRecords<T> {
  /** Undefined if the lab has none. The caller validates it, since any version may have written it. */
  read(lab: string): Promise<unknown>;
  write(lab: string, record: T): Promise<void>;
  /** Succeeds if the lab has none. */
  remove(lab: string): Promise<void>;
}

/** Stores the records as files `LAB.json` in a folder, which the first write creates. */
export function labRecordFiles<T>(folder: string): LabRecords<T> {
  const fileOf = (lab: string) => new StateFile(join(folder, `${encodeURIComponent(lab)}.json`));
  return {
    read: (lab) => fileOf(lab).readJson(),
    write: (lab, record) => fileOf(lab).write(JSON.stringify(record)),
    remove: async (lab) => {
      const file = fileOf(lab);
      // Removing takes the file's lock, which would create the folder.
      if (existsSync(file.path)) await file.remove();
    },
  };
}
