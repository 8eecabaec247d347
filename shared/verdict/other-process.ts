import type { VerdictInput } from './verdict-types.ts';
import { hasTrait } from '../model/warning.ts';

/** Whether another Quorate process is changing the lab. No repair is offered meanwhile. */
export const isChangedByOtherProcess = ({ warnings = [] }: Pick<VerdictInput, 'warnings'>): boolean =>
  warnings.some((warning) => hasTrait(warning, 'other-process'));
