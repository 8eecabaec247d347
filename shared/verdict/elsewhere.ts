import type { WarningCode } from '../model/warning-codes.ts';
import type { Judged } from './judged.ts';

const otherProcessCodes: readonly WarningCode[] = ['change/running', 'experiment/running', 'proof/running'];

/** Whether another Quorate process is changing the lab. No repair is offered meanwhile. */
export const isChangedElsewhere = ({ warnings = [] }: Pick<Judged, 'warnings'>): boolean =>
  warnings.some(({ code }) => otherProcessCodes.includes(code));
