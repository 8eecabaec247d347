import { readFileSync } from 'node:fs';

/**
 * @typedef {{ name: string; text: string; violation?: string }} Failure `violation`: the mark of a lost write or a
 *   second primary (`test/runner/safety.ts`)
 * @typedef {object} FileResult the result of a test file
 * @property {string} file an absolute path
 * @property {number} seconds
 * @property {number} passed the number of passed tests
 * @property {number} failed the length of `failures`
 * @property {number} skipped the number of skipped tests
 * @property {Failure[]} failures
 * @property {{ name: string; reason: string }[]} skips the skipped tests. The reason is empty if a test gave none
 * @property {Failure[]} [once] flaky tests, which failed only in the first of two runs
 * @typedef {{ files: FileResult[]; outside: Failure[]; checks?: number }} Report `outside`: failures that belong to no
 *   file, e.g. of a build; `checks`: the number of passed checks that belong to no file
 */

/**
 * Reads the report of a suite, written by `test/runner/file-report.ts` or `test/runner/page-report.ts`.
 * @param {string} path
 * @param {string | null} programFailure how the suite's program failed, or null. It is added to a report that has no
 *   failures
 * @returns {Report}
 */
export function readReport(path, programFailure) {
  let report;
  try {
    report = JSON.parse(readFileSync(path, 'utf8'));
  } catch (error) {
    return {
      files: [],
      outside: [{ name: programFailure ?? 'no report', text: `Its report cannot be read: ${error.message}` }],
    };
  }
  const hasNoFailures = () => report.outside.length === 0 && report.files.every(({ failed }) => failed === 0);
  if (programFailure !== null && hasNoFailures())
    report.outside.push({ name: programFailure, text: 'No test failed. See the output above.' });
  return report;
}
