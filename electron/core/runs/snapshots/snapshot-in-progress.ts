import type { Engines } from '../../../engines/engine.ts';
import type { SnapshotInProgress } from '../../labs/status/excuses/snapshot.ts';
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
  for (const { name, operationInProgress, record } of await engine.snapshots.list(lab, { skipsSavedNodes: true })) {
    if (operationInProgress !== 'take') continue;
    const { taker: takingProcess, proof } = parseSnapshotRecord(record) ?? {};
    const isForProof = proof !== undefined;
    if (takingProcess !== undefined && isOwnerRunning(takingProcess))
      return { name, since: takingProcess.at, isOwnRun: takingProcess.pid === process.pid && !isForProof };
  }
  return null;
}
