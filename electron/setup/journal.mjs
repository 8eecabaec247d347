import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

// The journal lets an interrupted long test run resume. It has a line for each test file that has passed, and for each
// passed test with the tag `independent`. It also keeps each lost write or second primary, so that a resumed run fails
// too. The environment variable `TEST_JOURNAL` holds its path.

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
  // A line that a kill has truncated lacks its end.
  [...new Set(readEntries(journalPath))]
    .filter((entry) => /^\{.*"violation":"[\w-]+"\}$/s.test(entry))
    .map((entry) => JSON.parse(entry));

/** The paths whose changes do not invalidate the journal, because no test on a real lab reads them. */
const ignoredPaths = /^(docs\/|test\/fixtures\/recordings\/|[^/]+\.md$)/;

/**
 * Returns a hash of the working tree, committed or not. The hash is part of the journal's file name, so a change to the
 * sources starts a new journal.
 * @param {string} root
 */
export function hashSources(root) {
  const listFilesArgs = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const paths = execFileSync('git', listFilesArgs, { cwd: root, encoding: 'utf8' }).split('\0').toSorted();
  const hash = createHash('sha256');
  for (const path of paths.filter(
    (candidate) => candidate !== '' && !ignoredPaths.test(candidate) && existsSync(join(root, candidate)),
  ))
    hash.update(`${path}\0`).update(readFileSync(join(root, path)));
  return hash.digest('hex').slice(0, 8);
}
