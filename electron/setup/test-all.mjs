/** `npm run test:all`: all tests that `npm test` leaves out. */
import { readParts, runResumable } from './resumable-run.mjs';
import { partSuites } from './suites.mjs';

const suites = partSuites();
await runResumable('all', suites, readParts('test:all', suites));
