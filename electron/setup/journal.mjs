import { appendFileSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

// The journal lets an interrupted long test run resume. It has a line for each test file that has passed, and for each
// passed test with the tag `independent`. It also keeps each lost write or second primary, so that a resumed run fails
// too. Its first line has the seed, and the hashes of the files' inputs. The environment variable
// `TEST_JOURNAL` holds its path.

/** The skip reason of a test that is skipped because the journal lists it. Such a test counts as passed. */
export const passedEarlierSkipReason = 'it has passed earlier in this run';

/**
 * Builds the journal's line for a test file, or for one test in it.
 * @param {string} file an absolute path
 * @param {string} [test] the test's full name
 */
export const buildJournalEntry = (file, test) => JSON.stringify(test === undefined ? [file] : [file, test]);

/**
 * Whether the journal has this entry.
 * @param {string} entry
 * @param {string | undefined} [journalPath]
 */
export const hasPassed = (entry, journalPath = process.env['TEST_JOURNAL']) => readEntries(journalPath).includes(entry);

/** @param {string | undefined} journalPath */
const readEntries = (journalPath) =>
  journalPath !== undefined && existsSync(journalPath) ? readFileSync(journalPath, 'utf8').split('\n') : [];

/**
 * Appends an entry to the journal, unless this test run has no journal.
 * @param {string} entry
 * @param {string | undefined} [journalPath]
 */
export function appendToJournal(entry, journalPath = process.env['TEST_JOURNAL']) {
  if (journalPath === undefined) return;
  mkdirSync(dirname(journalPath), { recursive: true });
  // The line break comes first, because a kill may have truncated the last line.
  appendFileSync(journalPath, `\n${entry}`);
}

/**
 * Appends those failures of a test file that are violations of safety to the journal.
 * @param {string} file an absolute path
 * @param {readonly { name: string; text: string; violation?: string | undefined }[]} failures
 */
export function recordViolations(file, failures) {
  for (const { name, text, violation } of failures)
    if (violation !== undefined) appendToJournal(JSON.stringify({ file, name, text, violation }));
}

/**
 * Lists the violations of safety in the journal.
 * @param {string | undefined} [journalPath]
 * @returns {{ file: string; name: string; text: string; violation: string }[]}
 */
export const listViolations = (journalPath = process.env['TEST_JOURNAL']) =>
  [...new Set(readEntries(journalPath))].flatMap(parseLine).filter(({ violation }) => violation !== undefined);

/**
 * Removes from a journal what it says about the test files whose inputs have changed since the last call.
 * @param {string} journalPath
 * @param {Readonly<Record<string, string>>} inputHashes by the absolute path of the test file
 * @param {string | undefined} seed the seed of the run's random choices, unless the journal has one
 * @returns {string | undefined} the seed to use
 */
export function reopenJournal(journalPath, inputHashes, seed) {
  const [header, ...entries] = readEntries(journalPath).flatMap(parseLine);
  const earlier = header?.inputHashes === undefined ? { inputHashes: {}, seed } : header;
  const isCurrent = (file) => (inputHashes[file] ?? earlier.inputHashes[file]) === earlier.inputHashes[file];
  const lines = [
    { inputHashes: { ...earlier.inputHashes, ...inputHashes }, seed: earlier.seed },
    ...entries.filter((entry) => isCurrent(entry.file ?? entry[0])),
  ];
  mkdirSync(dirname(journalPath), { recursive: true });
  writeFileSync(`${journalPath}.new`, lines.map((line) => JSON.stringify(line)).join('\n'));
  renameSync(`${journalPath}.new`, journalPath);
  return earlier.seed;
}

/** Parses a line of a journal, unless a kill has truncated it. @param {string} line */
function parseLine(line) {
  try {
    return [JSON.parse(line)];
  } catch {
    return [];
  }
}
