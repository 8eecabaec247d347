import { hash } from 'node:crypto';

/** @typedef {import('./suites.mjs').Suite} Suite */

/** The flags that `permission.mjs` reads. They are not names of suites. */
const yesFlags = ['--yes', '-y'];

/** Lists the names of the suites, without duplicates. @param {readonly Suite[]} suites */
export const listSuiteNames = (suites) => [...new Set(suites.map(({ name }) => name))];

/**
 * Selects the test suites that the arguments name, or all if they name none.
 * @param {readonly Suite[]} available
 * @param {readonly string[]} args
 * @returns {{ chosen: Suite[]; unknown: string[] }}
 */
export function choose(available, args) {
  const requestedNames = args.filter((arg) => !yesFlags.includes(arg));
  const selectsAll = requestedNames.length === 0;
  return {
    chosen: available.filter(({ name }) => selectsAll || requestedNames.includes(name)),
    unknown: requestedNames.filter((arg) => !listSuiteNames(available).includes(arg)),
  };
}

/**
 * Leaves only one file, which depends on the seed, in each suite that is shortened to one.
 * @param {readonly Suite[]} suites
 * @param {string} seed
 * @returns {Suite[]}
 */
export const shortenSuites = (suites, seed) =>
  suites.map((suite) => {
    if (suite.shortenedTo !== 'one file') return suite;
    const index = hash('sha256', `${seed} ${suite.name}`, 'buffer').readUInt32BE() % suite.files.length;
    return { ...suite, files: [suite.files[index]] };
  });

/**
 * Collects what has to be set up for these suites. A suite makes labs if it declares `images`: a list of names, or
 * `all` for those of all recipes.
 * @param {readonly Suite[]} suites
 * @returns {{ packages: string[]; images: string[]; allRecipes: boolean; makesLabs: boolean }}
 */
export function needsOf(suites) {
  return {
    packages: [...new Set(suites.flatMap(({ packages = [] }) => packages))],
    images: [...new Set(suites.flatMap(({ images = [] }) => (images === 'all' ? [] : images)))],
    allRecipes: suites.some(({ images }) => images === 'all'),
    makesLabs: suites.some(({ images }) => images !== undefined),
  };
}

/**
 * Suites with the same `queue` run as one. Replaces each such group with one suite that has all their files, at the
 * position of the first.
 * @param {readonly Suite[]} suites
 * @returns {Suite[]}
 */
export function joinQueues(suites) {
  return suites.flatMap((suite) => {
    if (suite.queue === undefined) return suite;
    const suitesInQueue = suites.filter(({ queue }) => queue === suite.queue);
    const isFirstInQueue = suite === suitesInQueue[0];
    return isFirstInQueue ? { ...suite, name: suite.queue, files: suitesInQueue.flatMap(({ files }) => files) } : [];
  });
}
