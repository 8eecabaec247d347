import { distance } from 'fastest-levenshtein';

/**
 * Formats cobra's suggestions for a mistyped command: all names that are within two edits of the word or begin with it,
 * in the order of the list. The text, e.g. `Did you mean this?` followed by `status`, is appended to the error message.
 * Empty if there are no suggestions.
 */
export function formatCobraSuggestions(word: string, names: readonly string[]): string {
  const lower = word.toLowerCase();
  const suggestions = names.filter((name) => name.startsWith(lower) || distance(lower, name) <= 2);
  return suggestions.length === 0 ? '' : `\n\nDid you mean this?\n${suggestions.map((name) => `\t${name}\n`).join('')}`;
}
