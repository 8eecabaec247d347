/** `npm test [SUITE…]`: the checks and tests of every commit. */
import { testSuites } from './suites.mjs';
import { runTests } from './test-run.mjs';

await runTests(testSuites(), process.argv.slice(2), 'suite');
