/**
 * `npm run test:long`: tests each distinct trouble, operation, engine and walkthrough once. The seed of its random
 * choices defaults to a hash of the sources, so that an interrupted run can be resumed.
 */
import { sourcesHash } from './journal.mjs';
import { readParts, runResumable } from './resumable-run.mjs';
import { say } from './say.mjs';
import { root } from './setup.mjs';
import { longSuites } from './suites.mjs';

const suites = longSuites();
const selectedParts = readParts('test:long', suites);
process.env['TEST_SEED'] ??= sourcesHash(root);
say(`TEST_SEED=${process.env['TEST_SEED']}`);
await runResumable('long', suites, selectedParts);
