import { runGroup } from './group.mjs';
import { readReport } from './report.mjs';
import { say } from './say.mjs';
import { root } from './setup.mjs';
import { countsOf, describeCounts } from './summary.mjs';

/**
 * Runs a suite, or one of its files once more, and prints the result.
 * @param {import('./suites.mjs').Suite} suite
 * @param {string} label for the output and for names of files
 * @param {string} [again] path of that file
 * @returns {Promise<import('./summary.mjs').Result | null>} null if it was stopped
 */
export async function runSuite(suite, label, again) {
  const { command, environment, report } = suite.run(label.replaceAll(' ', '-'), again);
  const title = `\n— ${label} —`;
  const startedAt = Date.now();
  if (!suite.parallel) say(title);
  const { failure, output } = await runGroup(command, {
    cwd: root,
    env: { ...process.env, ...environment },
    keep: suite.parallel,
  });
  if (failure === 'stopped') return null;
  // Suites that run at the same time print their output at the end, so that it is not mixed.
  if (suite.parallel) say(`${title}${output && '\n'}${output.trimEnd()}`);
  const result = { suite: suite.name, report: report ? readReport(report, failure) : ofCheck(failure, output) };
  say(`${label}: ${describeCounts(countsOf([result]))} (${((Date.now() - startedAt) / 1000).toFixed(1)} s)`);
  return result;
}

/** The report of a check that has no test files. It counts as one test. */
const ofCheck = (failure, output) =>
  failure === null ? { files: [], outside: [], checks: 1 } : { files: [], outside: [{ name: failure, text: output }] };
