/** A match of a typed word in a text. */
export interface Match {
  /** Higher is better. */
  readonly score: number;
  /** Indices of the matched characters, ascending. */
  readonly at: readonly number[];
}

/** How well a word was found. */
export const scores = { whole: 10, start: 8, inside: 3, letters: 2 } as const;

/**
 * Finds a word in lower case in a text: as a whole word, as the start of one, inside of one, as some of its letters
 * (`dstry`), or as initials. Letters that are scattered over several words do not count, since they would find `help`
 * in "Use the light theme".
 */
export function fuzzy(word: string, text: string): Match | null {
  const lower = text.toLowerCase();
  return exact(word, lower) ?? abbreviated(word, lower);
}

/** Like {@link fuzzy}, but only as whole words. */
export function whole(word: string, text: string): Match | null {
  const match = exact(word, text.toLowerCase());
  return match?.score === scores.whole ? match : null;
}

const isInWord = (character: string): boolean => /[\p{L}\p{N}]/u.test(character);

function exact(word: string, text: string): Match | null {
  let best: Match | null = null;
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1)) {
    const [begins, ends] = [!isInWord(text.charAt(at - 1)), !isInWord(text.charAt(at + word.length))];
    const score = !begins ? scores.inside : ends ? scores.whole : scores.start;
    if ((begins || word.length >= 3) && score > (best?.score ?? 0))
      best = { score, at: Array.from(word, (_letter, index) => at + index) };
  }
  return best;
}

function abbreviated(word: string, text: string): Match | null {
  const parts = [...text.matchAll(/\S+/g)];
  for (const { 0: part, index } of parts) {
    const at: number[] = [];
    for (const letter of word) at.push(part.indexOf(letter, (at.at(-1) ?? -1) + 1));
    if (at[0] === 0 && !at.includes(-1)) return { score: scores.letters, at: at.map((place) => index + place) };
  }
  if (
    !parts
      .map(([part]) => part.charAt(0))
      .join('')
      .startsWith(word)
  )
    return null;
  return { score: scores.letters, at: parts.slice(0, word.length).map(({ index }) => index) };
}
