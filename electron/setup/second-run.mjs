/** The first line identifies a failure. The rest, e.g. the stack trace, differs each time. */
const firstLine = (text) => text.split('\n', 1)[0];

/**
 * The report of a suite after one of its failed files ran again. The second run counts. Failures that occurred only in
 * the first run are kept as `once`.
 * @param {import('./report.mjs').Report} first
 * @param {string} file that failed
 * @param {import('./report.mjs').Report} second
 * @returns {import('./report.mjs').Report}
 */
export function withSecondRun(first, file, second) {
  const before = first.files.find((one) => one.file === file);
  const now = second.files.find((one) => one.file === file);
  // The second run ended before its tests, so the first result stays.
  if (now === undefined || second.outside.length > 0 || now.passed + now.failed === 0) {
    const said = second.outside.map(({ text }) => text).join('\n') || 'It ran no test.';
    const failures = before.failures.map(({ name, text }) => ({ name, text: `${text}\n\nThe second run: ${said}` }));
    return { ...first, files: first.files.map((one) => (one === before ? { ...one, failures } : one)) };
  }
  const failures = now.failures.map(({ name, text }) => {
    const earlier = before.failures.find((failure) => failure.name === name);
    const isOther = earlier !== undefined && firstLine(earlier.text) !== firstLine(text);
    return { name, text: isOther ? `${text}\n\nThe first time:\n${earlier.text}` : text };
  });
  const once = before.failures.filter(({ name }) => !now.failures.some((failure) => failure.name === name));
  return {
    ...first,
    // Keep the duration of the first run, to make it comparable with the other files.
    files: first.files.map((one) => (one === before ? { ...now, seconds: before.seconds, failures, once } : one)),
  };
}
