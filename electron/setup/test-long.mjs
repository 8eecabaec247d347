/**
 * `npm run test:long`: tests each distinct trouble, operation, engine, platform and walkthrough once. The seed of its
 * random choices defaults to a hash of the sources, so that an interrupted run can be resumed.
 */
import { hashSources } from './journal.mjs';
import { readSuiteNamesFromArgv, runResumable } from './resumable-run.mjs';
import { say } from './say.mjs';
import { root } from './setup.mjs';
import { listLongSuites } from './suites.mjs';

const suites = listLongSuites();
const selectedParts = readSuiteNamesFromArgv('test:long', suites);
process.env['TEST_SEED'] ??= hashSources(root);
say(`TEST_SEED=${process.env['TEST_SEED']}`);
await runResumable('long', suites, selectedParts);
