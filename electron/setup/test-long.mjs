/** `npm run test:long`: tests a sample of the recipes' cases, and each engine, platform and walkthrough once. */
import { randomBytes } from 'node:crypto';
import { readSuiteNamesFromArgv, runResumable } from './resumable-run.mjs';
import { listLongSuites } from './suites.mjs';

const suites = listLongSuites();
await runResumable('long', suites, readSuiteNamesFromArgv('test:long', suites), randomBytes(4).toString('hex'));
