import { distance } from 'fastest-levenshtein';

/**
 * Returns the known word that is most similar to a mistyped one, for a "Did you mean" hint. Null if even that word
 * needs too many edits: more than two, and more than a third of its length.
 */
export function didYouMean(word: string, known: readonly string[]): string | null {
  // Longer input is never a mistyped word, and comparing it could take long.
  if (word.length > 64) return null;
  // NFKC converts the full-width letters that East Asian keyboards type.
  const normalised = word.normalize('NFKC').toLowerCase();
  const ranked = known
    .map((candidate) => ({ candidate, edits: distance(normalised, candidate.toLowerCase()) }))
    .sort((a, b) => a.edits - b.edits);
  const nearest = ranked[0];
  return nearest && nearest.edits <= Math.max(2, nearest.candidate.length / 3) ? nearest.candidate : null;
}
