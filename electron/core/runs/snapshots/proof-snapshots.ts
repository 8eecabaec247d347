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
 * Whether `quorate finish` must restore this snapshot. It must if a restore was interrupted, or if the snapshot belongs
 * to a proof that did not record its kills, as in earlier releases. Nothing else can undo such a proof.
 */
export const needsSnapshotRestore = ({ record, operationInProgress }: FoundSnapshot): boolean => {
  const proof = parseSnapshotRecord(record)?.proof;
  const hasUnrecordedKills = proof !== undefined && proof.notesKills !== true;
  return operationInProgress === 'restore' || hasUnrecordedKills;
};

/**
 * Finds the unfinished proof of a lab through its snapshot, or returns null. Call it only while this process has no run
 * for the lab, because it reports this process's own proof as interrupted.
 */
export async function findOpenProof(engine: SnapshotEngine, lab: string): Promise<OpenProof | null> {
  const snapshot = (await engine.snapshots.list(lab, { skipsSavedNodes: true })).find(isProofSnapshot);
  const { proof, takenAt = 0 } = parseSnapshotRecord(snapshot?.record ?? null) ?? {};
  if (snapshot === undefined || proof === undefined) return null;
  const openProof = { snapshot: snapshot.name, restores: needsSnapshotRestore(snapshot) };
  const isOnOtherComputer = proof.host !== hostname();
  if (isOnOtherComputer) return { ...openProof, state: 'elsewhere' };
  const isAlive = proof.pid !== process.pid && isOwnerRunning({ ...proof, at: takenAt });
  return { ...openProof, state: isAlive ? 'running' : 'interrupted' };
}

/**
 * Refuses a change while a proof is unfinished. Ending a proof can restore its snapshot, which would discard the
 * change.
 * @param onlyInState `quorate finish` passes `running`, because it ends an interrupted proof itself
 * @throws LabError 'lab/busy'
 */
export async function refuseDuringProof(engine: SnapshotEngine, lab: string, onlyInState?: 'running'): Promise<void> {
  const proof = await findOpenProof(engine, lab);
  if (proof === null || (onlyInState !== undefined && proof.state !== onlyInState)) return;
  const { message, fix } = describeOpenProof(lab, proof);
  throw new LabError('lab/busy', message, { fix });
}
