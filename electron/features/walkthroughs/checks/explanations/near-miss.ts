import { distance } from 'fastest-levenshtein';

/**
 * Whether `actual` looks like a typo of `expected`. Names that differ in their numbers, such as `node-2` and `node-3`,
 * are not typos, and neither are short names that have little in common, such as `nb` and `sb`.
 */
export function isNearMiss(expected: string, actual: string): boolean {
  const maxNameLength = 64;
  if (expected === actual || expected === '' || Math.max(expected.length, actual.length) > maxNameLength) return false;
  const extractDigits = (name: string) => name.replaceAll(/\D/g, '');
  const bothHaveDigits = extractDigits(expected) !== '' && extractDigits(actual) !== '';
  if (bothHaveDigits && extractDigits(expected) !== extractDigits(actual)) return false;
  const [a, b] = [expected.toLowerCase(), actual.toLowerCase()];
  const isAnagram = [...a].toSorted().join('') === [...b].toSorted().join('');
  const editDistance = distance(a, b);
  // Allow one edit for every three characters, and at most two. Swapping two letters takes two edits, and is allowed at
  // any length.
  const maxEdits = Math.min(2, Math.floor(a.length / 3));
  return editDistance <= maxEdits || (isAnagram && editDistance <= 2);
}
