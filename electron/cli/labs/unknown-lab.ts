import { LabError } from '../../../shared/errors.ts';

/** The error for the name of a lab that does not exist. */
export const unknownLab = (lab: string): LabError =>
  new LabError('input/unknown', `There is no lab "${lab}".`, { field: 'lab', fix: '`quorate list` lists the labs.' });
