/** Compares names as people sort them: `node-2` before `node-10`. `localeCompare` with options is much slower, since it makes a collator for each call. */
export const compareNames: (a: string, b: string) => number = new Intl.Collator('en', { numeric: true }).compare;
