import { needAmount } from '../../../shared/amounts/read-amount.ts';
import { LabError } from '../../../shared/errors.ts';
import { slowDisk, type DiskFault } from '../../../shared/model/disk.ts';

/** The options of `quorate disk` that say what the fault is. */
export interface DiskFlags {
  readonly slow?: string;
  readonly full?: true;
  readonly errors?: true;
  readonly wipe?: true;
}

/** @throws LabError 'input/invalid' */
export function diskFaultOf({ slow, full, errors, wipe }: DiskFlags): DiskFault {
  const lasting = {
    ...(slow === undefined ? {} : { slowMs: needAmount(slow, slowDisk, '--slow') }),
    ...(full && { full }),
    ...(errors && { errors }),
  };
  const lasts = Object.keys(lasting).length > 0;
  if (lasts !== (wipe === true)) return lasts ? { is: 'bad', ...lasting } : { is: 'wipe' };
  throw new LabError(
    'input/invalid',
    lasts ? '--wipe cannot be used with another fault.' : 'Which fault is the disk to have?',
    {
      field: 'fault',
      fix: 'Use --slow 300ms, --full or --errors, also together. Or use --wipe.',
    },
  );
}
