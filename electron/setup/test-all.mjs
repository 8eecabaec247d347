/** `npm run test:all`: runs all tests that `npm test` leaves out. An interrupted run can be resumed. */
import { readSuiteNamesFromArgv, runResumable } from './resumable-run.mjs';
import { listTestAllSuites } from './suites.mjs';

const suites = listTestAllSuites();
await runResumable('all', suites, readSuiteNamesFromArgv('test:all', suites));
