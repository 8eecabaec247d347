import { needAmount } from '../../../shared/amounts/read-amount.ts';
import { LabError } from '../../../shared/errors.ts';
import { slowDisk, type DiskFault } from '../../../shared/model/disk.ts';

/** The options of `quorate disk` that select the fault. */
export interface DiskFlags {
  readonly slow?: string;
  readonly full?: true;
  readonly errors?: true;
  readonly wipe?: true;
}

/**
 * Parses the options of `quorate disk` into a fault: either a wipe, or any combination of slow, full and failing.
 * @throws LabError 'input/invalid'
 */
export function diskFaultOf({ slow, full, errors, wipe }: DiskFlags): DiskFault {
  const persistentFaults = {
    ...(slow === undefined ? {} : { slowMs: needAmount(slow, slowDisk, '--slow') }),
    ...(full && { full }),
    ...(errors && { errors }),
  };
  const hasPersistentFault = Object.keys(persistentFaults).length > 0;
  if (hasPersistentFault !== (wipe === true))
    return hasPersistentFault ? { is: 'bad', ...persistentFaults } : { is: 'wipe' };
  throw new LabError(
    'input/invalid',
    hasPersistentFault ? '--wipe cannot be used with another fault.' : 'Which fault is the disk to have?',
    {
      field: 'fault',
      fix: 'Use --slow 300ms, --full or --errors, also together. Or use --wipe.',
    },
  );
}
