import { hostname } from 'node:os';
import { LabError } from '../../../../shared/errors.ts';
import type { OpenProof } from '../../../../shared/model/proof.ts';
import { describeOpenProof } from '../../../../shared/text/proof-text.ts';
import type { Engine, Engines } from '../../../engines/engine.ts';
import type { FoundSnapshot, SnapshotId } from '../../../engines/found-resources.ts';
import { isOwnerRunning } from '../../../lib/process-liveness.ts';
import type { StepOf } from '../../steps/step.ts';
import { parseSnapshotRecord, requireSnapshotRecord } from './record.ts';

type SnapshotEngine = Pick<Engines, 'snapshots'>;

/**
 * Whether a proof took this snapshot. If so, the proof has not finished, because at its end it removes the snapshot,
 * or makes it an ordinary one.
 */
export const isProofSnapshot = ({ record }: FoundSnapshot): boolean => parseSnapshotRecord(record)?.proof !== undefined;

/** Whether a restore of this snapshot was interrupted. */
export const needsSnapshotRestore = ({ operationInProgress }: FoundSnapshot): boolean =>
  operationInProgress === 'restore';

/** Builds the step that ends a proof by turning its snapshot into an ordinary one, which only the user restores. */
export function buildKeepProofSnapshotStep({ snapshots }: Pick<Engine, 'snapshots'>, id: SnapshotId): StepOf<'work'> {
  const { lab, name } = id;
  return {
    kind: 'work',
    id: `keep-snapshot:${name}`,
    title: `Keep the snapshot ${name}, without restoring it`,
    timeout: 120_000,
    commandLines: [],
    run: async () => {
      const found = (await snapshots.list(lab, { skipsSavedNodes: true })).find((one) => one.name === name);
      const record = requireSnapshotRecord(lab, name, found?.record ?? null);
      await snapshots.replaceRecord(id, JSON.stringify({ ...record, proof: undefined }));
    },
  };
}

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
 * Refuses a change while a proof is unfinished. The proof may have left a node stopped, which the change
 * would take for the lab's real state.
 * @param onlyInState `quorate finish` passes `running`, because it ends an interrupted proof itself
 * @throws LabError 'lab/busy'
 */
export async function refuseDuringProof(engine: SnapshotEngine, lab: string, onlyInState?: 'running'): Promise<void> {
  const proof = await findOpenProof(engine, lab);
  if (proof === null || (onlyInState !== undefined && proof.state !== onlyInState)) return;
  const { message, fix } = describeOpenProof(lab, proof);
  throw new LabError('lab/busy', message, { fix });
}
