/** `npm run test:all`: runs all tests that `npm test` leaves out. An interrupted run can be resumed. */
import { readParts, runResumable } from './resumable-run.mjs';
import { partSuites } from './suites.mjs';

const suites = partSuites();
await runResumable('all', suites, readParts('test:all', suites));
