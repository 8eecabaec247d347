import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { entryOf, hasPassed, sourcesHash } from './journal.mjs';
import { readOptions } from './options.mjs';
import { say } from './say.mjs';
import { root } from './setup.mjs';
import { namesOf } from './test-choice.mjs';
import { runTests } from './test-run.mjs';

/**
 * The parts that the user has named. With `--list`, prints the names of all parts as JSON and exits.
 * @param {string} script its name in package.json
 * @param {readonly import('./suites.mjs').Suite[]} suites
 */
export function readParts(script, suites) {
  const usage = `Usage: npm run ${script} -- [PART…]  runs these parts, or all; after an interruption, it continues
       npm run ${script} -- --list   prints the names of the parts as JSON

Parts: ${namesOf(suites).join(', ')}`;
  const { flags, names } = readOptions(['list'], usage);
  if (!flags.has('list')) return names;
  process.stdout.write(`${JSON.stringify(namesOf(suites))}\n`);
  process.exit(0);
}

/**
 * Runs parts of the long tests. Until a run is green, the same command on the same sources leaves out what has passed.
 * @param {string} name of the command
 * @param {readonly import('./suites.mjs').Suite[]} suites
 * @param {readonly string[]} words the arguments of the user
 */
export async function runResumable(name, suites, words) {
  const key = [name, sourcesHash(root), process.env['TEST_SEED'] ?? []].flat().join('-');
  // Not in `test/output`, which every run empties.
  const journal = join(root, 'node_modules', '.cache', 'test-journals', encodeURIComponent(key));
  process.env['TEST_JOURNAL'] = journal;
  const isOpen = (file) => !hasPassed(entryOf(join(root, file)));
  const done = suites.flatMap(({ files = [] }) => files).filter((file) => !isOpen(file));
  if (done.length > 0)
    say(`Resuming without ${done.length} files that have passed. To start again, remove ${journal}.`);
  const open = suites.map((suite) => ({ ...suite, files: suite.files?.filter(isOpen) }));
  await runTests(open, words, 'part');
  if (process.exitCode === 0) rmSync(journal, { force: true });
  else say('The same command continues with what has not passed.');
}
