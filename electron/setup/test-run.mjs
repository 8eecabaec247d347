import { mkdirSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, join } from 'node:path';
import { spawnSync } from 'node:child_process';
import { stopAll, runGroup } from './group.mjs';
import { exitOnSetupError, say } from './say.mjs';
import { deservesSecondRun, withSecondRun } from './second-run.mjs';
import { root, setUp, setUpImages } from './setup.mjs';
import { testOutputFolder } from './suites.mjs';
import { buildSummary, countTestResults, describeCounts, toEarlierResult } from './summary.mjs';
import { choose, joinQueues, listSuiteNames, needsOf } from './test-choice.mjs';
import { readReport } from './report.mjs';
import { appendToJournal, buildJournalEntry, listViolations } from './journal.mjs';

/**
 * Builds the report of a check, such as a linter, which has no test files. It counts as one test. `outside` lists the
 * failures that belong to no file.
 */
const buildCheckReport = (failure, output) =>
  failure === null ? { files: [], outside: [], checks: 1 } : { files: [], outside: [{ name: failure, text: output }] };

/**
 * Whether a suite is a check, such as a linter, which runs beside the test suites.
 * @param {import('./suites.mjs').Suite} suite
 */
const isCheck = (suite) => suite.beside;

/**
 * The test runner behind `npm test` and the long test commands. It sets up what the selected suites need, runs all of
 * them even if one fails, prints the summary and sets the exit code.
 * - Test suites run one at a time. A suite that needs no node images does not wait for the images to be built.
 * - Checks such as linters run in parallel with the test suites.
 * - At the end, each failed file of a suite with `retry` runs once more, unless it has violated safety.
 * - The violations in the journal of an earlier call fail this one too.
 * @param {readonly import('./suites.mjs').Suite[]} availableSuites
 * @param {readonly string[]} args the user's arguments
 * @param {'suite' | 'part'} noun what the arguments name, for error messages
 */
export async function runTests(availableSuites, args, noun) {
  const { chosen: namedSuites, unknown: unknownNames } = choose(availableSuites, args);
  // A suite with an empty list of files has nothing left to run. A suite without a list runs all its files.
  const suitesToRun = namedSuites.filter(({ files }) => files?.length !== 0);
  if (unknownNames.length > 0) {
    say(
      `Unknown ${noun} "${unknownNames.join('", "')}". Available: "${listSuiteNames(availableSuites).join('", "')}".`,
    );
    process.exit(2);
  }
  const earlierViolations = listViolations();
  const needs = needsOf(suitesToRun);
  await setUp({ packages: needs.packages, engine: 'docker' }).catch(exitOnSetupError);
  rmSync(testOutputFolder, { recursive: true, force: true });
  mkdirSync(testOutputFolder, { recursive: true });
  const labsBefore = needs.makesLabs ? listLabNames() : [];

  /**
   * Set by Ctrl-C, to a promise that resolves when all programs have exited. The signal can arrive twice: from the
   * terminal and from npm.
   */
  let pendingStop = null;
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => (pendingStop ??= stopAll()));

  // Resolves to the error of the image build, or to null if the build succeeded.
  const imageBuildError = buildImages(needs).then(
    () => null,
    (error) => error,
  );
  /** @type {Map<import('./suites.mjs').Suite, import('./summary.mjs').Result>} */
  const resultsBySuite = new Map();
  const runAndStoreResult = async (suite) => {
    const result = await runSuite(suite, suite.name);
    if (result) resultsBySuite.set(suite, result);
  };

  const pendingChecks = suitesToRun.filter(isCheck);
  // One worker per core takes checks from the list until it is empty.
  const checksFinished = Promise.all(
    Array.from({ length: availableParallelism() }, async () => {
      while (!pendingStop && pendingChecks.length > 0) await runAndStoreResult(pendingChecks.shift());
    }),
  );
  // `joinQueues` merges the suites that declare the same `queue` into one, which has all their files.
  for (const suite of joinQueues(suitesToRun)) {
    if (isCheck(suite)) continue;
    const needsImages = suite.images !== undefined;
    const hasImageBuildFailed = needsImages && (await imageBuildError);
    if (hasImageBuildFailed || pendingStop) continue;
    await runAndStoreResult(suite);
  }
  await checksFinished;

  await retryFailedFiles(resultsBySuite, () => pendingStop !== null);

  await pendingStop;
  const results = [...resultsBySuite.values(), toEarlierResult(earlierViolations, root)];
  const buildError = await imageBuildError;
  if (buildError && !pendingStop)
    results.push({
      suite: 'node images',
      report: { files: [], outside: [{ name: 'set-up', text: buildError.message }] },
    });
  if (needs.makesLabs) warnOfLeftoverLabs(labsBefore);
  const { text, last: countsLine, isGreen } = buildSummary(results, root);
  say(pendingStop ? `${text}\n\nStopped.` : text);
  // A suite that was stopped has no report, so the counts would leave out its tests.
  if (!pendingStop) process.stdout.write(`\n${countsLine}\n`);
  process.exitCode = isGreen && !pendingStop ? 0 : 1;
}

/**
 * Runs each failed file of the suites with `retry` once more, and merges the outcome into the suite's report.
 * @param {Map<import('./suites.mjs').Suite, import('./summary.mjs').Result>} resultsBySuite
 * @param {() => boolean} isStopped whether the user has stopped the tests
 */
async function retryFailedFiles(resultsBySuite, isStopped) {
  for (const [suite, result] of resultsBySuite) {
    for (const { file } of result.report.files.filter(deservesSecondRun)) {
      if (isStopped() || !suite.retry) continue;
      const retryResult = await runSuite(suite, `retry ${basename(file)}`, file);
      if (retryResult) result.report = withSecondRun(result.report, file, retryResult.report);
    }
  }
}

/**
 * Prints the labs that exist now, but did not before the tests.
 * @param {readonly string[]} labsBefore
 */
function warnOfLeftoverLabs(labsBefore) {
  const leftoverLabs = listLabNames().filter((lab) => !labsBefore.includes(lab));
  if (leftoverLabs.length > 0)
    say(
      `\nLabs that appeared during the tests and still exist: ${leftoverLabs.join(', ')}. ` +
        'They may also be yours, or belong to another test run. If not, use `quorate destroy NAME`.',
    );
}

/** Builds the node images that the suites need. @param {ReturnType<typeof needsOf>} needs */
async function buildImages({ images, allRecipes }) {
  if (allRecipes) await setUpImages();
  if (images.length > 0) await setUpImages(images);
}

/**
 * Lists the names of all labs, to detect those that the tests leave behind. Returns an empty list if there is no
 * container engine.
 */
function listLabNames() {
  const { status, stdout } = spawnSync(process.execPath, [join(root, 'dist', 'cli.js'), 'list', '--json'], {
    encoding: 'utf8',
  });
  return status === 0 ? JSON.parse(stdout).map(({ name }) => name) : [];
}

/**
 * Runs a suite, or one of its files once more, and prints the result.
 * @param {import('./suites.mjs').Suite} suite
 * @param {string} label used in the output and in the names of report files
 * @param {string} [fileToRetry] the path of the file to run once more
 * @returns {Promise<import('./summary.mjs').Result | null>} null if it was stopped
 */
async function runSuite(suite, label, fileToRetry) {
  const { command, environment, report } = suite.run(label.replaceAll(' ', '-'), suite.files, fileToRetry);
  const title = `\n— ${label} —`;
  const startedAt = Date.now();
  if (!isCheck(suite)) say(title);
  const { failure, output } = await runGroup(command, {
    cwd: root,
    env: { ...process.env, ...environment },
    // The output of a check is captured (`keep`), and the check runs at the lowest priority (`yields`).
    keep: isCheck(suite),
    yields: isCheck(suite),
  });
  if (failure === 'stopped') return null;
  // A check prints its output in one piece, so that it is not mixed with that of the tests.
  if (isCheck(suite)) say(`${title}${output && '\n'}${output.trimEnd()}`);
  const result = {
    suite: suite.name,
    report: report ? readReport(report, failure) : buildCheckReport(failure, output),
  };
  // The journal lists the files that have passed, so that an interrupted long test run can resume without them.
  const hasFailedOutsideFiles = result.report.outside.length > 0;
  for (const { file, failed: failedCount } of result.report.files)
    if (failedCount === 0 && !hasFailedOutsideFiles) appendToJournal(buildJournalEntry(file));
  say(`${label}: ${describeCounts(countTestResults([result]))} (${((Date.now() - startedAt) / 1000).toFixed(1)} s)`);
  return result;
}
