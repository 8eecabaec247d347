/** Returns the first line of a failure, which identifies it. The rest, e.g. the stack trace, differs each time. */
const firstLine = (text) => text.split('\n', 1)[0];

/**
 * Merges the rerun of one failed test file into its suite's report. The second run's result counts. Failures that
 * occurred only in the first run are kept in `once`, as flaky. A report's `outside` lists the failures that belong to
 * no test file.
 * @param {import('./report.mjs').Report} firstReport
 * @param {string} file the file that failed and ran again
 * @param {import('./report.mjs').Report} secondReport
 * @returns {import('./report.mjs').Report}
 */
export function withSecondRun(firstReport, file, secondReport) {
  const firstResult = firstReport.files.find((result) => result.file === file);
  const secondResult = secondReport.files.find((result) => result.file === file);
  // The second run failed outside its tests or ran none, so the first result stands.
  if (
    secondResult === undefined ||
    secondReport.outside.length > 0 ||
    secondResult.passed + secondResult.failed === 0
  ) {
    const secondRunError = secondReport.outside.map(({ text }) => text).join('\n') || 'It ran no test.';
    const failures = firstResult.failures.map(({ name, text }) => ({
      name,
      text: `${text}\n\nThe second run: ${secondRunError}`,
    }));
    return {
      ...firstReport,
      files: firstReport.files.map((result) => (result === firstResult ? { ...result, failures } : result)),
    };
  }
  const failures = secondResult.failures.map(({ name, text }) => {
    const earlier = firstResult.failures.find((failure) => failure.name === name);
    const failedDifferently = earlier !== undefined && firstLine(earlier.text) !== firstLine(text);
    return { name, text: failedDifferently ? `${text}\n\nThe first time:\n${earlier.text}` : text };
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
