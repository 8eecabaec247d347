import { createHash, randomBytes } from 'node:crypto';
import { LabError, toWireError } from '../../../../../shared/errors.ts';
import { currentOwner } from '../../../../engines/owner.ts';
import { takeProcessLock } from '../../../../lib/state/process-lock.mjs';
import { removeLab, type Backend } from '../../scripted/backend.ts';

// The labs of a run are named `recipe-test-OOOORRRR-N`: O stands for their owner, R for the run. The name is all that
// is stored, so it also identifies a snapshot whose lab is gone. A run holds a lock, which the system releases when its
// process ends.

const ownerCode = (): string => createHash('sha256').update(currentOwner()).digest('hex').slice(0, 4);

/** Milliseconds to wait for the lock of a run that is just ending. */
const timeout = 50;

export interface LabNames {
  next(): string;
  /** From then on, the next test removes the labs that are left. */
  release(): void;
}

/** Reserves names for the labs of one run. */
export async function reserveNames(): Promise<LabNames> {
  const run = `recipe-test-${ownerCode()}${randomBytes(2).toString('hex')}`;
  const release = await takeProcessLock(run, timeout);
  if (release === null) throw new LabError('lab/busy', `Another test uses the name ${run}.`, { fix: 'Try again.' });
  let count = 0;
  return { next: () => `${run}-${++count}`, release };
}

/**
 * Removes the labs and snapshots of this user's tests that no longer run, because they were killed or kept their labs.
 */
export async function removeAbandonedLabs(backend: Backend, note: (words: string) => void): Promise<void> {
  const [{ nodes, networks }, snapshots] = await Promise.all([
    backend.engine.list(),
    backend.client.call('snapshot.list', {}),
  ]);
  const pattern = new RegExp(`^(recipe-test-${ownerCode()}[0-9a-f]{4})-\\d+$`);
  for (const lab of new Set([...networks, ...nodes, ...snapshots].map((one) => one.lab))) {
    const run = pattern.exec(lab)?.[1];
    const release = run === undefined ? null : await takeProcessLock(run, timeout);
    if (release === null) continue;
    try {
      note(`Removing ${lab} of an earlier test.`);
      await removeLab(backend, lab);
    } catch (error) {
      // It is not in the way of this test.
      note(`warning: ${lab} could not be removed: ${toWireError(error).message}`);
    } finally {
      release();
    }
  }
}
