import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

// The journal lets an interrupted long test run resume. It has a line for each test file and each independent test that
// has passed. `TEST_JOURNAL` holds its path.

/** The skip reason of a test that is skipped because the journal lists it. Such a test counts as passed. */
export const passedEarlier = 'it has passed earlier in this run';

/**
 * Builds the journal's line for a test file, or for one test in it.
 * @param {string} file an absolute path
 * @param {string} [test] the test's full name
 */
export const buildJournalEntry = (file, test) => JSON.stringify(test === undefined ? [file] : [file, test]);

/** Whether the journal has this entry. @param {string} entry @param {string | undefined} [journal] */
export const hasPassed = (entry, journal = process.env['TEST_JOURNAL']) =>
  journal !== undefined && existsSync(journal) && readFileSync(journal, 'utf8').split('\n').includes(entry);

/** Appends an entry to the journal, if there is one. @param {string} entry @param {string | undefined} [journal] */
export function recordJournalPass(entry, journal = process.env['TEST_JOURNAL']) {
  if (journal === undefined) return;
  mkdirSync(dirname(journal), { recursive: true });
  // The line break comes first, because a kill may have truncated the last line.
  appendFileSync(journal, `\n${entry}`);
}

/**
 * The paths that no live test reads, so that changing them does not invalidate the journal: `docs/`, the recordings,
 * and Markdown files in the top folder.
 */
const ignoredPaths = /^(docs\/|test\/fixtures\/recordings\/|[^/]+\.md$)/;

/**
 * Returns a hash of the working tree, committed or not. A pass in the journal only counts for the same hash.
 * @param {string} root
 */
export function sourcesHash(root) {
  const listFilesArgs = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const paths = execFileSync('git', listFilesArgs, { cwd: root, encoding: 'utf8' }).split('\0').toSorted();
  const hash = createHash('sha256');
  for (const path of paths.filter(
    (candidate) => candidate !== '' && !ignoredPaths.test(candidate) && existsSync(join(root, candidate)),
  ))
    hash.update(`${path}\0`).update(readFileSync(join(root, path)));
  return hash.digest('hex').slice(0, 8);
}
