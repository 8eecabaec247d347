import { join, relative } from 'node:path';
import { root } from './setup.mjs';
import { casesOf, everyCommit, filesMatching, filesOf, longParts, parts, wordsOf } from './test-parts.mjs';

/** Folder for reports, screenshots and traces of the tests. */
export const output = join(root, 'test', 'output');

/**
 * @typedef {object} Run how to run a suite
 * @property {string[]} command program and arguments
 * @property {Record<string, string>} [environment]
 * @property {string} [report] path of the report that it writes
 *
 * @typedef {object} Manner what Vitest gets for a whole suite
 * @property {string[]} [flags]
 * @property {Record<string, string>} [environment]
 *
 * @typedef {object} Suite
 * @property {string} name by which it is chosen. A part that needs both test runners is two suites with one name
 * @property {string[]} [files] its test files, if they are not all of its projects
 * @property {(label: string, files?: string[], again?: string) => Run} run how to run these, or one file once more;
 *   `label` is the name of its output
 * @property {boolean} [beside] has no time limits, so it runs beside the other suites with the processor time that they
 *   leave
 * @property {string} [queue] the chosen suites with this name run as one, so that no worker is idle between them
 * @property {boolean} [retry] files that failed run once more, since they test real containers or a real browser
 * @property {string[]} [packages] of Debian
 * @property {string[] | 'all'} [images] folders of node images. Only set if it needs a container engine
 */

const browser = ['chromium-headless-shell', 'fonts-dejavu-core'];
const scriptCheckers = ['shellcheck', 'perl'];

/**
 * How the labs of `npm test` run. Loading the backend again for each file would take a tenth of the time. The labs are
 * small and mostly wait, so three fit on two processors.
 * @type {Manner}
 */
const quickly = { flags: ['--no-isolate'], environment: { VITEST_MAX_WORKERS: '3' } };

/** The suites of `npm test`, in the order in which they start. @returns {Suite[]} */
export const testSuites = () => [
  { name: 'unit', packages: ['qemu-utils', ...browser, ...scriptCheckers], run: vitest(['unit']) },
  // TypeScript 7 is seven times as fast. Version 6, which also has a `tsc`, is needed by ESLint and svelte-check.
  check('types', '../@typescript/native/bin/tsc -b'),
  check('format', 'oxfmt --check'),
  check('lint', 'oxlint --deny-warnings'),
  check('screen lint', 'eslint renderer/**/*.svelte{,.ts} --config test/lint/eslint.config.js --max-warnings 0'),
  ownCheck('promises'),
  { ...ownCheck('scripts'), packages: scriptCheckers },
  check(
    'screen types',
    'svelte-check --tsconfig renderer/tsconfig.json --tsgo-experimental-api --fail-on-warnings --output human',
  ),
  { name: 'screens', retry: true, packages: browser, run: playwright(['screens']) },
  ...suitesOf(everyCommit, filesOf(everyCommit, root), {
    backendName: 'engine',
    browserName: 'end to end',
    ...quickly,
  }),
];

/** The suites of `npm run test:all`. @returns {Suite[]} */
export const partSuites = () => [
  ...parts.flatMap((part) => suitesOf(part, filesOf(part, root))),
  { name: 'layout', retry: true, packages: browser, run: playwright(['slow-screens']) },
];

/** The suites of `npm run test:long`. @returns {Suite[]} */
export const longSuites = () =>
  longParts
    .flatMap((part) => suitesOf(part, filesMatching(part, root)))
    .map((suite) => ({ ...suite, queue: suite.files.some(isSpec) ? 'browser' : 'labs' }));

/** Playwright runs these files, and Vitest the others. @param {string} file */
const isSpec = (file) => file.endsWith('.spec.ts');

/**
 * The cases of these recipes as one suite, so that two of them run at a time.
 * @param {readonly string[]} names
 * @returns {Suite[]}
 */
export function recipeSuites(names) {
  const part = casesOf(names);
  return suitesOf({ ...part, name: 'troubles' }, filesMatching(part, root));
}

/**
 * A suite for each test runner that has files in this part.
 * @param {import('./test-parts.mjs').Part} part
 * @param {string[]} files
 * @param {Manner & { backendName?: string; browserName?: string }} [options]
 * @returns {Suite[]}
 */
function suitesOf(part, files, { backendName = part.name, browserName = part.name, ...manner } = {}) {
  const specs = files.filter(isSpec);
  const tests = files.filter((file) => !specs.includes(file));
  const common = { retry: true, images: part.images === undefined ? 'all' : wordsOf(part.images) };
  const backend = {
    ...common,
    name: backendName,
    packages: wordsOf(part.packages),
    files: tests,
    run: vitest(['engine', 'endurance'], manner),
  };
  const pages = {
    ...common,
    name: browserName,
    packages: browser,
    files: specs,
    run: playwright(['browser', 'electron']),
  };
  return [...(tests.length > 0 ? [backend] : []), ...(specs.length > 0 ? [pages] : [])];
}

/** With Node's usual 16 MiB for new objects, a fifth of ESLint's time goes into collecting garbage. */
const moreMemory = { NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --max-semi-space-size=128` };

function check(name, line) {
  return { name, beside: true, run: () => ({ command: split(line), environment: moreMemory }) };
}

/** A check that is a program in `test/lint/`. @param {string} name @returns {Suite} */
function ownCheck(name) {
  return {
    name,
    beside: true,
    run: () => ({ command: [process.execPath, join(root, 'test', 'lint', `${name}.mjs`)] }),
  };
}

/** @param {Manner} [manner] @returns {Suite['run']} */
function vitest(projects, { flags = [], environment = {} } = {}) {
  const line = [...split('vitest run --config test/vitest.config.ts'), ...projects.map((name) => `--project=${name}`)];
  return (label, files = [], again = undefined) =>
    again === undefined
      ? reported(label, [...line, ...flags, ...files], environment)
      : reported(label, [...line, relative(root, again)]);
}

/** @returns {Suite['run']} */
function playwright(projects) {
  const line = [
    ...split('playwright test --config test/playwright.config.ts'),
    ...projects.map((name) => `--project=${name}`),
  ];
  return (label, files = [], again = undefined) => {
    const some = again === undefined ? files : ['--workers=1', relative(root, again)];
    // Playwright empties its output folder first, so each run gets its own.
    return reported(label, [...line, `--output=${join(output, label)}`, ...some]);
  };
}

/** @returns {Run} */
function reported(label, command, environment = {}) {
  const report = join(output, `${label}.json`);
  return { command, environment: { ...environment, TEST_REPORT: report }, report };
}

function split(line) {
  const [program, ...args] = line.split(' ');
  return [join(root, 'node_modules', '.bin', program), ...args];
}
