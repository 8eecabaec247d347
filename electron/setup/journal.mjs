import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

// The journal of a long run has a line for each file and each independent test that has passed. `TEST_JOURNAL` has its
// path.

/** The reason of a test that is skipped because the journal has it. It counts as passed. */
export const passedEarlier = 'it has passed earlier in this run';

/** @param {string} file absolute @param {string} [test] its full name */
export const entryOf = (file, test) => JSON.stringify(test === undefined ? [file] : [file, test]);

/** @param {string} entry @param {string | undefined} [journal] */
export const hasPassed = (entry, journal = process.env['TEST_JOURNAL']) =>
  journal !== undefined && existsSync(journal) && readFileSync(journal, 'utf8').split('\n').includes(entry);

/** @param {string} entry @param {string | undefined} [journal] */
export function notePassed(entry, journal = process.env['TEST_JOURNAL']) {
  if (journal === undefined) return;
  mkdirSync(dirname(journal), { recursive: true });
  // The line break comes first, because a kill can have cut the last line.
  appendFileSync(journal, `\n${entry}`);
}

/** No live test reads these. */
const irrelevant = /^(docs\/|test\/fixtures\/recordings\/|[^/]+\.md$)/;

/** A hash of the working tree, committed or not. A pass only counts for the same one. @param {string} root */
export function sourcesHash(root) {
  const list = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const paths = execFileSync('git', list, { cwd: root, encoding: 'utf8' }).split('\0').toSorted();
  const hash = createHash('sha256');
  for (const path of paths.filter((one) => one !== '' && !irrelevant.test(one) && existsSync(join(root, one))))
    hash.update(`${path}\0`).update(readFileSync(join(root, path)));
  return hash.digest('hex').slice(0, 8);
}
