/** Returns the first line of a failure, which identifies it. The rest, e.g. the stack trace, differs each time. */
const firstLine = (text) => text.split('\n', 1)[0];

/**
 * Whether a test file gets a second run. A lost write or a second primary may be rare, so a pass would prove nothing.
 * @param {import('./report.mjs').FileResult} result
 */
export const deservesSecondRun = ({ failures }) =>
  failures.length > 0 && failures.every(({ violation }) => violation === undefined);

/**
 * Merges the rerun of one failed test file into its suite's report. The second run's result counts. Failures that
 * occurred only in the first run are recorded as flaky.
 * @param {import('./report.mjs').Report} firstReport
 * @param {string} file the file that failed and ran again
 * @param {import('./report.mjs').Report} secondReport
 * @returns {import('./report.mjs').Report}
 */
export function withSecondRun(firstReport, file, secondReport) {
  const firstResult = firstReport.files.find((result) => result.file === file);
  const secondResult = secondReport.files.find((result) => result.file === file);
  const { outside: failuresOutsideTests } = secondReport;
  const ranNoTest = secondResult === undefined || secondResult.passed + secondResult.failed === 0;
  // If the second run is unusable, the first result stands, with a note on each failure.
  if (ranNoTest || failuresOutsideTests.length > 0) {
    const secondRunError = failuresOutsideTests.map(({ text }) => text).join('\n') || 'It ran no test.';
    const annotatedFailures = firstResult.failures.map(({ name, text }) => ({
      name,
      text: `${text}\n\nThe second run: ${secondRunError}`,
    }));
    return {
      ...firstReport,
      files: firstReport.files.map((result) =>
        result === firstResult ? { ...result, failures: annotatedFailures } : result,
      ),
    };
  }
  const failures = secondResult.failures.map(({ name, text, ...mark }) => {
    const firstFailure = firstResult.failures.find((failure) => failure.name === name);
    const failedDifferently = firstFailure !== undefined && firstLine(firstFailure.text) !== firstLine(text);
    return { ...mark, name, text: failedDifferently ? `${text}\n\nThe first time:\n${firstFailure.text}` : text };
  });
  const flakyFailures = firstResult.failures.filter(
    ({ name }) => !secondResult.failures.some((failure) => failure.name === name),
  );
  return {
    ...firstReport,
    // Keep the duration of the first run, to make it comparable with the other files.
    files: firstReport.files.map((result) =>
      result === firstResult
        ? { ...secondResult, seconds: firstResult.seconds, failures, once: flakyFailures }
        : result,
    ),
  };
}
