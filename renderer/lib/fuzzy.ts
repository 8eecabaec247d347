/** A match of a search word in a text. */
export interface FuzzyMatch {
  /** Higher is better. */
  readonly score: number;
  /** The indices of the matched characters, in ascending order. */
  readonly matchedIndices: readonly number[];
}

export const fuzzyScores = { wholeWord: 10, wordStart: 8, insideWord: 3, abbreviation: 2 } as const;

/**
 * Finds a lower-case search word in a text. From best to worst, it matches as a whole word, as the start of a word,
 * inside a word, or as an abbreviation: some letters of one word (`dstry`), or initials. Letters that are scattered
 * over several words do not count, since they would find `help` in "Use the light theme".
 */
export function findFuzzyMatch(searchWord: string, text: string): FuzzyMatch | null {
  const lowerCaseText = text.toLowerCase();
  return matchSubstring(searchWord, lowerCaseText) ?? matchAbbreviation(searchWord, lowerCaseText);
}

/** Finds a lower-case search word in a text, but only as a whole word. */
export function findWholeWordMatch(searchWord: string, text: string): FuzzyMatch | null {
  const match = matchSubstring(searchWord, text.toLowerCase());
  return match?.score === fuzzyScores.wholeWord ? match : null;
}

const isWordCharacter = (character: string): boolean => /[\p{L}\p{N}]/u.test(character);

/**
 * Finds the best occurrence of the word. An occurrence that starts inside another word needs at least three letters.
 */
function matchSubstring(searchWord: string, text: string): FuzzyMatch | null {
  let best: FuzzyMatch | null = null;
  for (
    let startIndex = text.indexOf(searchWord);
    startIndex >= 0;
    startIndex = text.indexOf(searchWord, startIndex + 1)
  ) {
    const isAtWordStart = !isWordCharacter(text.charAt(startIndex - 1));
    const isAtWordEnd = !isWordCharacter(text.charAt(startIndex + searchWord.length));
    const scoreIfAtWordStart = isAtWordEnd ? fuzzyScores.wholeWord : fuzzyScores.wordStart;
    const score = isAtWordStart ? scoreIfAtWordStart : fuzzyScores.insideWord;
    if ((isAtWordStart || searchWord.length >= 3) && score > (best?.score ?? 0))
      best = { score, matchedIndices: Array.from(searchWord, (_letter, index) => startIndex + index) };
  }
  return best;
}

/**
 * Matches the search word as an abbreviation: either of one word of the text, starting with its first letter (`dstry`
 * for `destroy`), or of the text's initials (`an` for `add node`).
 */
function matchAbbreviation(searchWord: string, text: string): FuzzyMatch | null {
  const textWords = [...text.matchAll(/\S+/g)];
  for (const { 0: textWord, index: wordStart } of textWords) {
    // Each letter is searched after the position of the previous letter. A letter that is not found gets -1.
    const positions: number[] = [];
    for (const letter of searchWord) {
      const previousPosition = positions.at(-1) ?? -1;
      positions.push(textWord.indexOf(letter, previousPosition + 1));
    }
    if (positions[0] === 0 && !positions.includes(-1))
      return { score: fuzzyScores.abbreviation, matchedIndices: positions.map((position) => wordStart + position) };
  }
  const initials = textWords.map(([textWord]) => textWord.charAt(0)).join('');
  if (!initials.startsWith(searchWord)) return null;
  return {
    score: fuzzyScores.abbreviation,
    matchedIndices: textWords.slice(0, searchWord.length).map(({ index }) => index),
  };
}
