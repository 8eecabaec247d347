import { LabError } from '../../shared/errors.ts';
import type { Engine } from '../engines/engine.ts';
import { takeProcessLock } from '../state/process-lock.mjs';

/** Milliseconds to wait for a run that is just ending. */
const timeout = 200;

/** Takes a lab for one run. @returns a function that releases it; null if another process has it */
export type LockLab = (engine: Engine, lab: string) => Promise<(() => void) | null>;

/** Among the processes of this machine. Two runs that each go back after a failure can otherwise start two primaries. */
export const lockLab: LockLab = (engine, lab) => takeProcessLock(`runs of ${lab} on ${engine.traits.cli}`, timeout);

export const changedElsewhere = (lab: string): LabError =>
  new LabError('lab/busy', `Another Quorate process is changing ${lab}.`, {
    fix: 'Wait until it has ended, or cancel it there.',
  });
