/** Whether every word of a filter occurs in at least one of the texts, ignoring case. */
export function matchesFilter(filter: string, texts: readonly (string | undefined)[]): boolean {
  const haystack = texts.join(' ').toLowerCase();
  return filter
    .toLowerCase()
    .split(/\s+/)
    .every((word) => haystack.includes(word));
}
