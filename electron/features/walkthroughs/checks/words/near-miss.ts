import { distance } from 'fastest-levenshtein';

/**
 * Whether a name looks like a mistyped other one. Names that only differ in their numbers, such as `node-2` and
 * `node-3`, are different things, and so are short ones that have little in common, such as `nb` and `sb`.
 */
export function isNearMiss(wanted: string, seen: string): boolean {
  if (wanted === seen || wanted === '' || Math.max(wanted.length, seen.length) > 64) return false;
  const digits = (name: string) => name.replaceAll(/\D/g, '');
  if (digits(wanted) !== '' && digits(seen) !== '' && digits(wanted) !== digits(seen)) return false;
  const [a, b] = [wanted.toLowerCase(), seen.toLowerCase()];
  const isShuffled = [...a].toSorted().join('') === [...b].toSorted().join('');
  const edits = distance(a, b);
  return edits <= Math.min(2, Math.floor(a.length / 3)) || (isShuffled && edits <= 2);
}
