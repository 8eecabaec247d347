import type { WarningCode } from '../model/warning-codes.ts';
import type { VerdictInput } from './verdict-types.ts';

const otherProcessCodes: readonly WarningCode[] = ['change/running', 'experiment/running', 'proof/running'];

/** Whether another Quorate process is changing the lab. No repair is offered meanwhile. */
export const isChangedByOtherProcess = ({ warnings = [] }: Pick<VerdictInput, 'warnings'>): boolean =>
  warnings.some(({ code }) => otherProcessCodes.includes(code));
