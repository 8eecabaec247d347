import { join } from 'node:path';
import * as v from 'valibot';
import { nodeWorkKinds, type NodeWork } from '../../../shared/model/node-work.ts';
import { ProcessRecords, type OwnedRecord } from '../../lib/state/process-records.ts';

/** Work that is in progress. */
export type CurrentWork = OwnedRecord<NodeWork>;

/** Tells all Quorate processes of a user which nodes a run is working on. */
export class NodeWorkStore extends ProcessRecords<NodeWork> {
  constructor(stateFolder: string) {
    super(join(stateFolder, 'work'), v.object({ kind: v.picklist(nodeWorkKinds), nodes: v.array(v.string()) }));
  }

  /** Announces work until `task` has ended, and starts the task once other processes can know about it. */
  async during<T>(lab: string, work: NodeWork, task: () => Promise<T>): Promise<T> {
    await this.set(lab, work);
    try {
      return await task();
    } finally {
      await this.set(lab, null);
    }
  }

  /** Announces work of this process without waiting for its record. @returns a function that ends the work */
  begin(lab: string, work: NodeWork): () => void {
    void this.set(lab, work);
    return () => void this.set(lab, null);
  }
}
