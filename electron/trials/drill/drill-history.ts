import { join } from 'node:path';
import {
  storedDrill,
  storedResult,
  maxStoredDrills,
  type DrillView,
  type StoredDrill,
} from '../../../shared/model/drill.ts';
import { stateFolder } from '../../lib/user-folders.ts';
import { ResultLines } from './result-lines.ts';

/** The file with the results of this user's drills and experiments. They are not stored in the engine, because they outlive their labs. */
export const drillsFile = (host: Parameters<typeof stateFolder>[0]): string => join(stateFolder(host), 'drills.jsonl');

/** The results of drills. */
export class DrillHistory extends ResultLines<StoredDrill> {
  /** @param path absolute */
  constructor(path: string) {
    super(path, { schema: storedDrill, most: maxStoredDrills, keyOf: ({ lab, at }) => `${lab} ${at}` });
  }

  /** Adds a result or replaces that of the same drill. @throws Error of the file system */
  async keep(drill: DrillView): Promise<void> {
    const kept = storedResult(drill);
    if (kept !== null) await this.add(kept);
  }
}
