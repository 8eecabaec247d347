import { join, relative } from 'node:path';
import { root } from './setup.mjs';
import { buildRecipeCasesPart, everyCommit, filesMatching, filesOf, longParts, parts, wordsOf } from './test-parts.mjs';

/** The folder for the reports, screenshots and traces of the tests. */
export const testOutputFolder = join(root, 'test', 'output');

/**
 * @typedef {object} Run how to run a suite
 * @property {string[]} command the program and its arguments
 * @property {Record<string, string>} [environment]
 * @property {string} [report] the path of the report that the command writes
 *
 * @typedef {object} VitestOptions the flags and environment that Vitest gets for a whole suite
 * @property {string[]} [flags]
 * @property {Record<string, string>} [environment]
 *
 * @typedef {object} Suite one run of a test runner or a linter
 * @property {string} name the name by which users select it. Several suites can share a name
 * @property {string[]} [files] its test files. By default, the runner finds them
 * @property {(label: string, files?: string[], rerunFile?: string) => Run} run builds the command for `files`, or for a
 *   rerun of one failed file. `label` names the output files
 * @property {boolean} [beside] whether it runs at low priority in parallel with the other suites. Only for suites
 *   without timeouts
 * @property {string} [queue] selected suites with the same queue are merged, so that no worker is idle between them
 * @property {import('./test-parts.mjs').Part['shortenedTo']} [shortenedTo]
 * @property {boolean} [retry] whether failed files run once more. For suites that test real containers or a real
 *   browser
 * @property {string[]} [packages] the Debian packages that it needs
 * @property {string[] | 'all'} [images] the folders of the node images that it needs. Only set if it needs a container
 *   engine
 */

const browserPackages = ['chromium-headless-shell', 'fonts-dejavu-core'];
const scriptCheckers = ['shellcheck', 'perl'];

/**
 * The Vitest options for the lab tests of `npm test`. The files share one process per worker, because loading the
 * backend for each file would add about a tenth to the time. The labs are small and mostly wait, so three workers fit
 * on two processors.
 * @type {VitestOptions}
 */
const quickLabOptions = { flags: ['--no-isolate'], environment: { VITEST_MAX_WORKERS: '3' } };

/** Returns the suites of `npm test`, in the order in which they start. @returns {Suite[]} */
export const testSuites = () => [
  { name: 'unit', packages: ['qemu-utils', ...browserPackages, ...scriptCheckers], run: createVitestRun(['unit']) },
  // The path selects TypeScript 7, which is seven times as fast. ESLint and svelte-check need version 6, which also
  // installs a `tsc`.
  buildToolCheckSuite('types', '../@typescript/native/bin/tsc -b'),
  buildToolCheckSuite('format', 'oxfmt --check'),
  buildToolCheckSuite('lint', 'oxlint --deny-warnings'),
  buildToolCheckSuite(
    'screen lint',
    'eslint renderer/**/*.svelte{,.ts} --config test/lint/eslint.config.js --max-warnings 0',
  ),
  buildProjectCheckSuite('promises'),
  { ...buildProjectCheckSuite('scripts'), packages: scriptCheckers },
  buildToolCheckSuite(
    'screen types',
    'svelte-check --tsconfig renderer/tsconfig.json --tsgo-experimental-api --fail-on-warnings --output human',
  ),
  { name: 'screens', retry: true, packages: browserPackages, run: createPlaywrightRun(['screens']) },
  // A part is a named group of test files that need real labs. `everyCommit` is the part that `npm test` runs.
  ...buildPartSuites(everyCommit, filesOf(everyCommit, root), {
    backendName: 'engine',
    browserName: 'end to end',
    ...quickLabOptions,
  }),
];

/** Returns the suites of `npm run test:all`. @returns {Suite[]} */
export const listTestAllSuites = () => [
  ...parts.flatMap((part) => buildPartSuites(part, filesOf(part, root))),
  { name: 'layout', retry: true, packages: browserPackages, run: createPlaywrightRun(['slow-screens']) },
];

/** Returns the suites of `npm run test:long`. @returns {Suite[]} */
export const listLongSuites = () =>
  longParts
    .flatMap((part) =>
      buildPartSuites(part, filesMatching(part, root)).map((suite) => ({ ...suite, shortenedTo: part.shortenedTo })),
    )
    .map((suite) => ({ ...suite, queue: chooseQueue(suite.files) }));

/** @param {string[]} files those of one suite */
function chooseQueue(files) {
  if (files.some(isLoneFile)) return undefined;
  return files.some(isPlaywrightFile) ? 'browser' : 'labs';
}

/**
 * Whether a file needs both processors. Beside another lab, the Docker of an emulated machine misses its timeouts.
 * @param {string} file
 */
const isLoneFile = (file) => file === 'test/engine/platform-debian-vm.test.ts';

/** Whether Playwright runs this file. Vitest runs the others. @param {string} file */
const isPlaywrightFile = (file) => file.endsWith('.spec.ts');

/**
 * Returns the trouble cases of these recipes as one suite, so that two of them run at a time.
 * @param {readonly string[]} names
 * @returns {Suite[]}
 */
export function recipeSuites(names) {
  const part = buildRecipeCasesPart(names);
  return buildPartSuites({ ...part, name: 'troubles' }, filesMatching(part, root));
}

/**
 * Builds a suite for each test runner that has files in this part. `backendName` names the Vitest suite, and
 * `browserName` the Playwright suite.
 * @param {import('./test-parts.mjs').Part} part
 * @param {string[]} files
 * @param {VitestOptions & { backendName?: string; browserName?: string }} [options]
 * @returns {Suite[]}
 */
function buildPartSuites(part, files, { backendName = part.name, browserName = part.name, ...vitestOptions } = {}) {
  const playwrightFiles = files.filter(isPlaywrightFile);
  const vitestFiles = files.filter((file) => !playwrightFiles.includes(file) && !isLoneFile(file));
  const commonFields = { retry: true, images: part.images === undefined ? 'all' : wordsOf(part.images) };
  const vitestSuite = {
    ...commonFields,
    name: backendName,
    packages: wordsOf(part.packages),
    files: vitestFiles,
    run: createVitestRun(['engine', 'endurance'], vitestOptions),
  };
  const playwrightSuite = {
    ...commonFields,
    name: browserName,
    packages: browserPackages,
    files: playwrightFiles,
    // test/playwright.config.ts names the project after the window in which the specs run.
    run: createPlaywrightRun([process.env['TEST_WINDOW'] || 'browser']),
  };
  const loneSuites = files.filter(isLoneFile).map((file) => ({ ...vitestSuite, files: [file] }));
  return [vitestSuite, ...loneSuites, playwrightSuite].filter((suite) => suite.files.length > 0);
}

/**
 * Enlarges V8's young generation for linters. With Node's default of 16 MiB, a fifth of ESLint's time goes into garbage
 * collection.
 */
const largerHeapEnvironment = { NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --max-semi-space-size=128` };

/** Builds the suite for a linter or type checker, whose program is in `node_modules/.bin`. */
function buildToolCheckSuite(name, commandLine) {
  return {
    name,
    beside: true,
    run: () => ({ command: toBinCommand(commandLine), environment: largerHeapEnvironment }),
  };
}

/** Builds the suite for one of the project's own checks in `test/lint/`. @param {string} name @returns {Suite} */
function buildProjectCheckSuite(name) {
  return {
    name,
    beside: true,
    run: () => ({ command: [process.execPath, join(root, 'test', 'lint', `${name}.mjs`)] }),
  };
}

/** Builds the `run` function of a Vitest suite. @param {VitestOptions} [options] @returns {Suite['run']} */
function createVitestRun(projects, { flags = [], environment = {} } = {}) {
  const baseCommand = [
    ...toBinCommand('vitest run --config test/vitest.config.ts'),
    ...projects.map((name) => `--project=${name}`),
  ];
  return (label, files = [], rerunFile = undefined) =>
    rerunFile === undefined
      ? withReport(label, [...baseCommand, ...flags, ...files], environment)
      : withReport(label, [...baseCommand, relative(root, rerunFile)]);
}

/** Builds the `run` function of a Playwright suite. @returns {Suite['run']} */
function createPlaywrightRun(projects) {
  const baseCommand = [
    ...toBinCommand('playwright test --config test/playwright.config.ts'),
    ...projects.map((name) => `--project=${name}`),
  ];
  return (label, files = [], rerunFile = undefined) => {
    const fileArgs = rerunFile === undefined ? files : ['--workers=1', relative(root, rerunFile)];
    // Playwright empties its output folder first, so each run gets its own.
    return withReport(label, [...baseCommand, `--output=${join(testOutputFolder, label)}`, ...fileArgs]);
  };
}

/** Adds the path of the JSON report to a command's environment. @returns {Run} */
function withReport(label, command, environment = {}) {
  const report = join(testOutputFolder, `${label}.json`);
  return { command, environment: { ...environment, TEST_REPORT: report }, report };
}

/** Splits a command line into arguments, and resolves its program in `node_modules/.bin`. */
function toBinCommand(commandLine) {
  const [program, ...args] = commandLine.split(' ');
  return [join(root, 'node_modules', '.bin', program), ...args];
}
