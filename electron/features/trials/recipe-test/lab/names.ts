import { createHash, randomBytes } from 'node:crypto';
import { LabError, toWireError } from '../../../../../shared/errors.ts';
import { getCurrentOwner } from '../../../../engines/owner.ts';
import { takeProcessLock } from '../../../../lib/state/process-lock.mjs';
import { destroyTestLab, type RecipeTestBackend } from '../../scripted/backend.ts';

// The labs of a recipe test are named `recipe-test-OOOOTTTT-N`: O identifies their owner, T the test, and N counts the
// labs. Ownership is stored only in the name, so it is also known for a snapshot whose lab is gone. A running test
// holds a lock on its prefix (the name without `-N`), which the operating system releases when the process exits.

const getOwnerCode = (): string => createHash('sha256').update(getCurrentOwner()).digest('hex').slice(0, 4);

/** How long to wait for the lock of a test that is just ending. */
const lockTimeoutMs = 50;

/** A reserved sequence of lab names for one recipe test. */
export interface TestLabNames {
  next(): string;
  /** Releases the reservation. From then on, the next test removes any labs that remain. */
  release(): void;
}

/** Reserves names for the labs of one recipe test. */
export async function reserveTestLabNames(): Promise<TestLabNames> {
  const testPrefix = `recipe-test-${getOwnerCode()}${randomBytes(2).toString('hex')}`;
  const release = await takeProcessLock(testPrefix, lockTimeoutMs);
  if (release === null)
    throw new LabError('lab/busy', `Another test uses the name ${testPrefix}.`, { fix: 'Try again.' });
  let count = 0;
  return { next: () => `${testPrefix}-${++count}`, release };
}

/**
 * Removes the labs and snapshots of this user's recipe tests that are not running any more, because they were killed or
 * kept their labs.
 */
export async function removeAbandonedLabs(backend: RecipeTestBackend, note: (text: string) => void): Promise<void> {
  const [{ nodes, networks }, snapshots] = await Promise.all([
    backend.engine.list(),
    backend.client.call('snapshot.list', {}),
  ]);
  // Matches e.g. `recipe-test-ab12cd34-2` for the owner `ab12`, and captures the test's prefix.
  const ownLabPattern = new RegExp(`^(recipe-test-${getOwnerCode()}[0-9a-f]{4})-\\d+$`);
  for (const lab of new Set([...networks, ...nodes, ...snapshots].map((resource) => resource.lab))) {
    const testPrefix = ownLabPattern.exec(lab)?.[1];
    if (testPrefix === undefined) continue;
    const release = await takeProcessLock(testPrefix, lockTimeoutMs);
    // The lab's test still holds the lock.
    if (release === null) continue;
    try {
      note(`Removing ${lab} of an earlier test.`);
      await destroyTestLab(backend, lab);
    } catch (error) {
      // Only warn, because the leftover lab does not block this test.
      note(`warning: ${lab} could not be removed: ${toWireError(error).message}`);
    } finally {
      release();
    }
  }
}
