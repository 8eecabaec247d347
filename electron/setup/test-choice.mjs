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
  return {
    chosen: available.filter(({ name }) => requestedNames.length === 0 || requestedNames.includes(name)),
    unknown: requestedNames.filter((arg) => !listSuiteNames(available).includes(arg)),
  };
}

/**
 * Collects what has to be set up for these suites.
 * @param {readonly Suite[]} suites
 * @returns {{ packages: string[]; images: string[]; allRecipes: boolean; makesLabs: boolean }} `allRecipes`: the images
 *   of all recipes are needed, too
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
 * Merges the suites of each queue into one suite that has all their files, and that takes the position of the first. A
 * queue is a name that suites share in order to run as one.
 * @param {readonly Suite[]} suites
 * @returns {Suite[]}
 */
export function joinQueues(suites) {
  return suites.flatMap((suite) => {
    if (suite.queue === undefined) return suite;
    const suitesInQueue = suites.filter(({ queue }) => queue === suite.queue);
    return suite === suitesInQueue[0]
      ? { ...suite, name: suite.queue, files: suitesInQueue.flatMap(({ files }) => files) }
      : [];
  });
}
