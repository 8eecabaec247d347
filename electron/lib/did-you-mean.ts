import { distance } from 'fastest-levenshtein';

/**
 * The known word most similar to a mistyped one; null if more than a third of its letters differ (in short
 * words more than two).
 */
export function didYouMean(word: string, known: readonly string[]): string | null {
  // Longer input is never a mistyped word, and comparing it could take long.
  if (word.length > 64) return null;
  // Asian keyboards type wide letters.
  const plain = word.normalize('NFKC').toLowerCase();
  const ranked = known
    .map((candidate) => ({ candidate, edits: distance(plain, candidate.toLowerCase()) }))
    .sort((a, b) => a.edits - b.edits);
  const nearest = ranked[0];
  return nearest && nearest.edits <= Math.max(2, nearest.candidate.length / 3) ? nearest.candidate : null;
}
