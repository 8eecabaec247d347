import { hostname } from 'node:os';
import { LabError } from '../../../../shared/errors.ts';
import type { OpenProof } from '../../../../shared/model/proof.ts';
import { openProofWords } from '../../../../shared/text/proof-words.ts';
import type { Engines } from '../../../engines/engine.ts';
import type { FoundSnapshot } from '../../../engines/found.ts';
import { isRunning } from '../../../lib/is-alive.ts';
import { parseRecord } from './record.ts';

type SnapshotEngine = Pick<Engines, 'snapshots'>;

/** Whether a proof took this snapshot. That proof has not ended, or it would have removed it. */
export const isOfProof = ({ record }: FoundSnapshot): boolean => parseRecord(record)?.proof !== undefined;

/**
 * Whether `finish` has to restore this snapshot: a restore was interrupted, or a released version has left no other way
 * back from its proof.
 */
export const mustRestore = ({ record, underWay }: FoundSnapshot): boolean => {
  const proof = parseRecord(record)?.proof;
  return underWay === 'restore' || (proof !== undefined && proof.notesKills !== true);
};

/**
 * The proof of a lab that has not ended. Only for a lab without a run in this process: a proof of this process counts
 * as interrupted.
 */
export async function openProofOf(engine: SnapshotEngine, lab: string): Promise<OpenProof | null> {
  const snapshot = (await engine.snapshots.list(lab, { onlyRecords: true })).find(isOfProof);
  const { proof, takenAt = 0 } = parseRecord(snapshot?.record ?? null) ?? {};
  if (snapshot === undefined || proof === undefined) return null;
  const open = { snapshot: snapshot.name, restores: mustRestore(snapshot) };
  if (proof.host !== hostname()) return { ...open, state: 'elsewhere' };
  const runs = proof.pid !== process.pid && isRunning({ ...proof, at: takenAt });
  return { ...open, state: runs ? 'running' : 'interrupted' };
}

/**
 * The end of a proof can restore its snapshot, which would discard any other change.
 * @param only `running`: for `finish`, which ends an interrupted proof
 * @throws LabError 'lab/busy'
 */
export async function refuseDuringProof(engine: SnapshotEngine, lab: string, only?: 'running'): Promise<void> {
  const proof = await openProofOf(engine, lab);
  if (proof === null || (only !== undefined && proof.state !== only)) return;
  const { message, fix } = openProofWords(lab, proof);
  throw new LabError('lab/busy', message, { fix });
}
