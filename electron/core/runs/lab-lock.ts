import { LabError } from '../../../shared/errors.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { Engine } from '../../engines/engine.ts';
import { isProcessLocked, takeProcessLock } from '../../lib/state/process-lock.mjs';

/** Milliseconds to wait for a run that is just ending. */
const timeout = 200;

/** Takes a lab for one run. @returns a function that releases it; null if another process has it */
export type LockLab = (engine: Engine, lab: string) => Promise<(() => void) | null>;

const lockName = (engine: Engine, lab: string) => `runs of ${lab} on ${engine.traits.cli}`;

/**
 * Among the processes of this machine. Two runs that each go back after a failure can otherwise start two primaries.
 */
export const lockLab: LockLab = (engine, lab) => takeProcessLock(lockName(engine, lab), timeout);

/** Whether a run of any process on this machine has the lab. */
export const isLabLocked = (engine: Engine, lab: string): Promise<boolean> => isProcessLocked(lockName(engine, lab));

const fix = 'Wait until it has ended, or cancel it there.';

/** For the view of a lab that another process has locked. */
export const changingWarning = (lab: string): Warning => ({
  code: 'change/running',
  message: `Another Quorate process is changing ${lab}.`,
  fix,
});

/** For a run in such a lab. */
export const changedElsewhere = (lab: string): LabError =>
  new LabError('lab/busy', changingWarning(lab).message, { fix });
