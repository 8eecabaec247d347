/** `npm test [SUITE…]`: runs the checks and tests that every commit must pass, or only the named suites. */
import { testSuites } from './suites.mjs';
import { runTests } from './test-run.mjs';

await runTests(testSuites(), process.argv.slice(2), 'suite');
