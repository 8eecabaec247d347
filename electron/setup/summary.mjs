import { relative } from 'node:path';

/** How many files are listed as the slowest. */
const slowestFileCount = 10;
/** How many lines of each failure are repeated at the end. The full text is in the output of its suite. */
const maxFailureLines = 30;

/**
 * @typedef {{ suite: string; report: import('./report.mjs').Report }} Result
 *
 * Builds the summary that is printed after all suites: the slowest files, and the skipped, flaky and failed tests.
 * @param {readonly Result[]} results
 * @param {string} root file paths are shown relative to this folder
 * @returns {{ text: string; last: string; isGreen: boolean }} `last`: the last line, with the counts
 */
export function buildSummary(results, root) {
  const files = results.flatMap(({ suite, report }) =>
    report.files.map((fileResult) => ({ ...fileResult, suite, file: relative(root, fileResult.file) })),
  );
  const slowestFiles = files.toSorted((a, b) => b.seconds - a.seconds).slice(0, slowestFileCount);
  // A file's `once` lists the tests that failed in the first run, and passed in the second.
  const flakyEntries = files.flatMap(({ file, once: flakyFailures = [] }) =>
    flakyFailures.map((failure) => describeFailure(file, failure)),
  );
  // A report's `outside` lists the failures that belong to no test file.
  const failureEntries = [
    ...results.flatMap(({ suite, report }) => report.outside.map((failure) => describeFailure(suite, failure))),
    ...files.flatMap(({ file, failures }) => failures.map((failure) => describeFailure(file, failure))),
  ];
  const sections = [
    ['Slowest files', slowestFiles.map(({ file, seconds }) => `${seconds.toFixed(1).padStart(7)} s  ${file}`)],
    ['Skipped', files.flatMap(describeSkips)],
    ['Flaky: failed, then passed alone', flakyEntries],
    ['FAILED', failureEntries],
  ];
  const counts = countTestResults(results);
  return {
    text: sections.flatMap(([title, entries]) => (entries.length === 0 ? [] : [`\n${title}`, ...entries])).join('\n'),
    last: counts.skipped > 0 ? describeCounts(counts) : describeCounts(counts).replace(', 0 skipped', ''),
    isGreen: counts.failed === 0,
  };
}

/**
 * Turns the violations of safety that a resumed run has inherited into failures of its own.
 * @param {ReturnType<typeof import('./journal.mjs').listViolations>} violations
 * @param {string} root
 * @returns {Result}
 */
export const toEarlierResult = (violations, root) => ({
  suite: 'earlier in this run',
  report: {
    files: [],
    outside: violations.map(({ file, name, ...failure }) => ({
      ...failure,
      name: `${relative(root, file)} › ${name}`,
    })),
  },
});

/** Counts the passed, failed and skipped tests and checks of several suites. @param {readonly Result[]} results */
export function countTestResults(results) {
  const total = { passed: 0, failed: 0, skipped: 0 };
  for (const { report } of results) {
    total.passed += report.checks ?? 0;
    total.failed += report.outside.length;
    for (const file of report.files) for (const counter of Object.keys(total)) total[counter] += file[counter];
  }
  return total;
}

/** Formats the counts, e.g. `12 passed, 0 failed, 1 skipped`. */
export const describeCounts = ({ passed, failed, skipped }) => `${passed} passed, ${failed} failed, ${skipped} skipped`;

/**
 * Formats a line for each skip reason in a file. Tests without a reason are listed by name, since their titles may give
 * one.
 */
function describeSkips({ file, skips = [] }) {
  return [...new Set(skips.map(({ reason }) => reason))].flatMap((reason) => {
    const names = skips.filter((skip) => skip.reason === reason).map(({ name }) => name);
    if (reason === '') return names.map((name) => `${file} › ${name}`);
    return `${file} › ${names.length === 1 ? names[0] : `${names.length} tests`}: ${reason}`;
  });
}

const describeFailure = (fileOrSuite, { name, text, violation }) =>
  `${fileOrSuite} › ${name}${violation === undefined ? '' : ` [${violation}: no retry excuses this]`}\n${text.split('\n').slice(0, maxFailureLines).join('\n')}\n`;
