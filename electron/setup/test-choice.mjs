/** @typedef {import('./suites.mjs').Suite} Suite */

/** Read by `permission.mjs`. */
const consent = ['--yes', '-y'];

/** Without duplicates. @param {readonly Suite[]} suites */
export const namesOf = (suites) => [...new Set(suites.map(({ name }) => name))];

/**
 * The suites that the arguments name, or all if they name none.
 * @param {readonly Suite[]} all
 * @param {readonly string[]} words
 * @returns {{ chosen: Suite[]; unknown: string[] }}
 */
export function choose(all, words) {
  const wanted = words.filter((word) => !consent.includes(word));
  return {
    chosen: all.filter(({ name }) => wanted.length === 0 || wanted.includes(name)),
    unknown: wanted.filter((word) => !namesOf(all).includes(word)),
  };
}

/**
 * What has to be set up for these suites.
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
 * Replaces the suites of each queue by one that has all their files.
 * @param {readonly Suite[]} suites
 * @returns {Suite[]}
 */
export function joinQueues(suites) {
  return suites.flatMap((suite) => {
    if (suite.queue === undefined) return suite;
    const queued = suites.filter(({ queue }) => queue === suite.queue);
    return suite === queued[0] ? { ...suite, name: suite.queue, files: queued.flatMap(({ files }) => files) } : [];
  });
}
