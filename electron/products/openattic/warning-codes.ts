import { declareWarnings, type WarningCodes } from '../../../shared/model/warning-codes.ts';

/** The warnings of openATTIC. */
export const openatticWarnings: WarningCodes = {
  ...declareWarnings(['cause'], {
    'host/silent': 'The agent of a host does not respond.',
    'host/no-database': 'A host cannot reach the shared database.',
    'mirror/alone': 'A mirror is not connected to its other host, so writes are not copied.',
  }),
};
