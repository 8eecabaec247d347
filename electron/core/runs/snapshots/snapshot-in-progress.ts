import type { Engines } from '../../../engines/engine.ts';
import type { SnapshotInProgress } from '../../labs/snapshot-mask.ts';
import { isOwnerRunning } from '../../../lib/process-liveness.ts';
import { parseSnapshotRecord } from './record.ts';

/**
 * Finds the snapshot of a lab that a process on this machine is taking right now, or returns null. A snapshot whose
 * process was killed does not count: the nodes that it left paused are a real fault.
 */
export async function findSnapshotInProgress(
  engine: Pick<Engines, 'snapshots'>,
  lab: string,
): Promise<SnapshotInProgress | null> {
  for (const { name, underWay, record } of await engine.snapshots.list(lab, { onlyRecords: true })) {
    if (underWay !== 'take') continue;
    // `taker` is the process that takes the snapshot. `proof` is set if it does so for a proof, rather than in a
    // snapshot run.
    const { taker, proof } = parseSnapshotRecord(record) ?? {};
    if (taker !== undefined && isOwnerRunning(taker))
      return { name, since: taker.at, isOwnRun: taker.pid === process.pid && proof === undefined };
  }
  return null;
}
