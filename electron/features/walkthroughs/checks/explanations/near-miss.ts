import { distance } from 'fastest-levenshtein';

/**
 * Whether `actual` looks like a typo of `expected`. Names that differ in their numbers, such as `node-2` and `node-3`,
 * are not typos, and neither are short names that have little in common, such as `nb` and `sb`.
 */
export function isNearMiss(expected: string, actual: string): boolean {
  const maxNameLength = 64;
  if (expected === actual || expected === '' || Math.max(expected.length, actual.length) > maxNameLength) return false;
  const digits = (name: string) => name.replaceAll(/\D/g, '');
  if (digits(expected) !== '' && digits(actual) !== '' && digits(expected) !== digits(actual)) return false;
  const [a, b] = [expected.toLowerCase(), actual.toLowerCase()];
  const hasSameLetters = [...a].toSorted().join('') === [...b].toSorted().join('');
  const edits = distance(a, b);
  // One edit for every three characters, and at most two. Two swapped letters count as two edits.
  const maxEdits = Math.min(2, Math.floor(a.length / 3));
  return edits <= maxEdits || (hasSameLetters && edits <= 2);
}
