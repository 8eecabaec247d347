import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { buildJournalEntry, hasPassed, listViolations, reopenJournal } from './journal.mjs';
import { parseScriptOptions } from './options.mjs';
import { say } from './say.mjs';
import { root } from './setup.mjs';
import { listSuiteNames, shortenSuites } from './test-choice.mjs';
import { hashTestInputs } from './test-inputs.mjs';
import { runTests } from './test-run.mjs';

/**
 * Returns the names of the test suites on the command line, which the usage text calls parts. With `--list`, prints the
 * names of all suites as JSON and exits.
 * @param {string} script the script's name in package.json
 * @param {readonly import('./suites.mjs').Suite[]} suites
 */
export function readSuiteNamesFromArgv(script, suites) {
  const usage = `Usage: npm run ${script} -- [PART…]  runs these parts, or all; after an interruption, it continues
       npm run ${script} -- --list   prints the names of the parts as JSON

Parts: ${listSuiteNames(suites).join(', ')}`;
  const { flags, names } = parseScriptOptions(['list'], usage);
  if (!flags.has('list')) return names;
  process.stdout.write(`${JSON.stringify(listSuiteNames(suites))}\n`);
  process.exit(0);
}

/**
 * Runs long test suites, and records in a journal which files have passed. Until all have passed, repeating the command
 * skips those files, unless their inputs have changed.
 * @param {string} commandName identifies the command in the journal's file name
 * @param {readonly import('./suites.mjs').Suite[]} suites
 * @param {readonly string[]} args the user's arguments
 * @param {string} [newSeed] the `TEST_SEED` of a run that is not resumed, unless the user has set one
 */
export async function runResumable(commandName, suites, args, newSeed) {
  const givenSeed = process.env['TEST_SEED'];
  const journalName = givenSeed === undefined ? commandName : `${commandName}-${givenSeed}`;
  // The journal is not in `test/output`, because every run empties that folder.
  const journalPath = join(root, 'node_modules', '.cache', 'test-journals', encodeURIComponent(journalName));
  process.env['TEST_JOURNAL'] = journalPath;
  const hashes = hashTestInputs(root, [...new Set(suites.flatMap(({ files = [] }) => files))]);
  const isShortened = newSeed !== undefined && args.length === 0;
  if (isShortened) process.env['TEST_SHORTENED'] = 'yes';
  // A file that has passed with some of its tests has not passed with all.
  const partlyRunFiles = suites.flatMap(({ shortenedTo, files }) => (shortenedTo === undefined ? [] : files));
  const hashesByPath = Object.fromEntries(
    Object.entries(hashes).map(([file, hash]) => [
      join(root, file),
      isShortened && partlyRunFiles.includes(file) ? `${hash} shortened` : hash,
    ]),
  );
  const seed = reopenJournal(journalPath, hashesByPath, givenSeed ?? newSeed);
  if (seed !== undefined) {
    process.env['TEST_SEED'] = seed;
    say(`TEST_SEED=${seed}`);
  }
  const isPending = (file) => !hasPassed(buildJournalEntry(join(root, file)));
  const passedFiles = suites.flatMap(({ files = [] }) => files).filter((file) => !isPending(file));
  if (passedFiles.length > 0)
    say(`Resuming without ${passedFiles.length} files that have passed. To start again, remove ${journalPath}.`);
  const sampledSuites = isShortened ? shortenSuites(suites, seed) : suites;
  const pendingSuites = sampledSuites.map((suite) => ({ ...suite, files: suite.files?.filter(isPending) }));
  await runTests(pendingSuites, args, 'part');
  // A run of some parts keeps the journal, so that the parts can be run one after another.
  if (process.exitCode === 0 && args.length === 0) rmSync(journalPath, { force: true });
  if (process.exitCode === 0) return;
  if (listViolations().length > 0)
    say(
      'A lost write or a second primary fails every repetition of this command, until the inputs of its test change.',
    );
  else say('The same command continues with what has not passed.');
}
