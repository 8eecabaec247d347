import type { WarningCode } from '../model/warning-codes.ts';
import type { Judged } from './judged.ts';

const codes: readonly WarningCode[] = ['change/running', 'experiment/running', 'proof/running'];

/** Whether a run of another Quorate process has the lab. It refuses repairs until it has ended. */
export const isChangedElsewhere = ({ warnings = [] }: Pick<Judged, 'warnings'>): boolean =>
  warnings.some(({ code }) => codes.includes(code));
