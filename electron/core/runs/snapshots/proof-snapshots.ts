import { hostname } from 'node:os';
import { LabError } from '../../../../shared/errors.ts';
import type { OpenProof } from '../../../../shared/model/proof.ts';
import { describeOpenProof } from '../../../../shared/text/proof-text.ts';
import type { Engines } from '../../../engines/engine.ts';
import type { FoundSnapshot } from '../../../engines/found-resources.ts';
import { isOwnerRunning } from '../../../lib/process-liveness.ts';
import { parseSnapshotRecord } from './record.ts';

type SnapshotEngine = Pick<Engines, 'snapshots'>;

/**
 * Whether a proof took this snapshot. If so, the proof has not finished, because it removes its snapshot at the end.
 */
export const isProofSnapshot = ({ record }: FoundSnapshot): boolean => parseSnapshotRecord(record)?.proof !== undefined;

/**
 * Whether `quorate finish` must restore this snapshot. It must if a restore was interrupted. It also must for a proof
 * by an earlier release, because such a proof did not record its kills, and so cannot be undone in any other way.
 */
export const needsSnapshotRestore = ({ record, underWay }: FoundSnapshot): boolean => {
  const proof = parseSnapshotRecord(record)?.proof;
  return underWay === 'restore' || (proof !== undefined && proof.notesKills !== true);
};

/**
 * Finds the unfinished proof of a lab through its snapshot, or returns null. Call it only while this process has no run
 * for the lab, because it reports this process's own proof as interrupted.
 */
export async function findOpenProof(engine: SnapshotEngine, lab: string): Promise<OpenProof | null> {
  const snapshot = (await engine.snapshots.list(lab, { onlyRecords: true })).find(isProofSnapshot);
  const { proof, takenAt = 0 } = parseSnapshotRecord(snapshot?.record ?? null) ?? {};
  if (snapshot === undefined || proof === undefined) return null;
  const open = { snapshot: snapshot.name, restores: needsSnapshotRestore(snapshot) };
  if (proof.host !== hostname()) return { ...open, state: 'elsewhere' };
  const isAlive = proof.pid !== process.pid && isOwnerRunning({ ...proof, at: takenAt });
  return { ...open, state: isAlive ? 'running' : 'interrupted' };
}

/**
 * Refuses a change while a proof is unfinished. Ending a proof can restore its snapshot, which would discard the
 * change.
 * @param only pass `running` to allow an interrupted proof, as `quorate finish` does, since it ends that proof
 * @throws LabError 'lab/busy'
 */
export async function refuseDuringProof(engine: SnapshotEngine, lab: string, only?: 'running'): Promise<void> {
  const proof = await findOpenProof(engine, lab);
  if (proof === null || (only !== undefined && proof.state !== only)) return;
  const { message, fix } = describeOpenProof(lab, proof);
  throw new LabError('lab/busy', message, { fix });
}
