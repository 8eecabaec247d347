import { LabError } from '../../../shared/errors.ts';
import type { Engine } from '../../engines/engine.ts';
import { thisHost } from '../../lib/host.ts';
import { getStateFolder } from '../../lib/user-folders.ts';
import { isProcessLocked, takeProcessLock } from '../../lib/state/process-lock.mjs';
import { buildOtherProcessWarning } from '../labs/status/excuses/node-work.ts';

/** How long to wait for the lock, in case the run that holds it is about to end. */
const lockTimeoutMs = 200;

/**
 * Locks a lab for one run. With `isNew`, it also reserves the name on the user's other engines.
 * @returns a function that releases the lock, or null if another process holds it
 */
export type LockLab = (engine: Engine, lab: string, options?: { readonly isNew: true }) => Promise<(() => void) | null>;

const lockName = (engine: Engine, lab: string) => `runs of ${lab} on ${engine.traits.cli}`;

/**
 * Locks a lab against the runs of all other processes on this machine. Without the lock, two runs that each roll back
 * after a failure could start two primaries.
 */
export const lockLab: LockLab = async (engine, lab, options) => {
  const unlock = await takeProcessLock(lockName(engine, lab), lockTimeoutMs);
  if (unlock === null || options === undefined) return unlock;
  // The engines of one state folder share a list of labs, in which a second lab of the same name would be hidden.
  const releaseName = await takeProcessLock(`new lab ${lab} of ${getStateFolder(thisHost())}`, lockTimeoutMs);
  const releaseBoth = () => {
    releaseName?.();
    unlock();
  };
  if (releaseName !== null) return releaseBoth;
  unlock();
  return null;
};

/** Whether a run of any process on this machine holds the lab's lock. */
export const isLabLocked = (engine: Engine, lab: string): Promise<boolean> => isProcessLocked(lockName(engine, lab));

/** Builds the error for a run that cannot start because another process has locked the lab. */
export function lockedLabError(lab: string): LabError {
  const { message, fix } = buildOtherProcessWarning(lab);
  return new LabError('lab/busy', message, { fix });
}
