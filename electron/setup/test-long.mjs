/** `npm run test:long [PART…]`: each distinct trouble, operation, engine and walkthrough once. */
import { sourcesHash } from './journal.mjs';
import { runResumable } from './resumable-run.mjs';
import { say } from './say.mjs';
import { root } from './setup.mjs';
import { longSuites } from './suites.mjs';

process.env['TEST_SEED'] ??= sourcesHash(root);
say(`TEST_SEED=${process.env['TEST_SEED']}`);
await runResumable('long', longSuites(), process.argv.slice(2));
