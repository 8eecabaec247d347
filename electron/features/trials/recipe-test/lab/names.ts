import { toWireError } from '../../../../../shared/errors.ts';
import { cleanUpIfAbandoned, reserveName } from '../../../../core/labs/reserved-names.ts';
import { mayBeTemporaryLab, readLabId } from '../../../../engines/lab-id.ts';
import { destroyTestLab, type RecipeTestBackend } from '../../scripted/backend.ts';

/** A reserved sequence of lab names for one recipe test, e.g. `recipe-test-ab12cd34-1`. */
export interface TestLabNames {
  next(): string;
  /** Releases the reservation. From then on, the next test removes any labs that remain. */
  release(): void;
}

/** Reserves names for the labs of one recipe test. */
export async function reserveTestLabNames(): Promise<TestLabNames> {
  const reserved = await reserveName('recipe-test');
  let count = 0;
  return { next: () => `${reserved.name}-${++count}`, release: () => reserved.release() };
}

/**
 * Removes the labs and snapshots of this user's recipe tests that are not running any more, because they were killed or
 * kept their labs. Tests with another state folder keep theirs.
 */
export async function removeAbandonedLabs(backend: RecipeTestBackend, note: (text: string) => void): Promise<void> {
  const [{ nodes, networks }, snapshots] = await Promise.all([
    backend.engine.list(),
    backend.client.call('snapshot.list', {}),
  ]);
  for (const lab of new Set([...networks, ...nodes, ...snapshots].map((resource) => resource.lab))) {
    const reservedName = /^(.*)-\d+$/.exec(lab)?.[1] ?? '';
    await cleanUpIfAbandoned('recipe-test', reservedName, async () => {
      if (!mayBeTemporaryLab(readLabId({ networks: networks.filter((network) => network.lab === lab) }))) return;
      note(`Removing ${lab} of an earlier test.`);
      // Only warn, because the leftover lab does not block this test.
      await destroyTestLab(backend, lab).catch((error: unknown) =>
        note(`warning: ${lab} could not be removed: ${toWireError(error).message}`),
      );
    });
  }
}
