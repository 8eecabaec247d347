import { requireAmount } from '../../../shared/amounts/parse-amount.ts';
import { LabError } from '../../../shared/errors.ts';
import { slowDiskLimits, type DiskFault } from '../../../shared/model/disk.ts';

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
export function parseDiskFault({ slow, full, errors, wipe }: DiskFlags): DiskFault {
  const persistentFaults = {
    ...(slow === undefined ? {} : { slowMs: requireAmount(slow, slowDiskLimits, '--slow') }),
    ...(full && { full }),
    ...(errors && { errors }),
  };
  const hasPersistentFault = Object.keys(persistentFaults).length > 0;
  if (hasPersistentFault && wipe !== true) return { is: 'bad', ...persistentFaults };
  if (!hasPersistentFault && wipe === true) return { is: 'wipe' };
  throw new LabError(
    'input/invalid',
    hasPersistentFault ? '--wipe cannot be used with another fault.' : 'Which fault should the disk have?',
    {
      field: 'fault',
      fix: 'Use --slow 300ms, --full or --errors, also together. Or use --wipe.',
    },
  );
}
