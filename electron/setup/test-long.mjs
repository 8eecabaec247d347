/** `npm run test:long`: each distinct trouble, operation, engine and walkthrough once. */
import { sourcesHash } from './journal.mjs';
import { readParts, runResumable } from './resumable-run.mjs';
import { say } from './say.mjs';
import { root } from './setup.mjs';
import { longSuites } from './suites.mjs';

const suites = longSuites();
const parts = readParts('test:long', suites);
process.env['TEST_SEED'] ??= sourcesHash(root);
say(`TEST_SEED=${process.env['TEST_SEED']}`);
await runResumable('long', suites, parts);
