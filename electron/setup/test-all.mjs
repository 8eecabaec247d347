/** `npm run test:all [PART…]`: all tests that `npm test` leaves out. With `--list`, prints the names of the parts as JSON. */
import { partSuites } from './suites.mjs';
import { namesOf } from './test-choice.mjs';
import { runResumable } from './resumable-run.mjs';

const words = process.argv.slice(2);
if (words.includes('--list')) process.stdout.write(`${JSON.stringify(namesOf(partSuites()))}\n`);
else await runResumable('all', partSuites(), words);
