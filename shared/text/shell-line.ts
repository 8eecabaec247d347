/** One word, quoted for a POSIX shell if necessary. */
function shellWord(word: string): string {
  if (/^[A-Za-z0-9_./:=@%+,-]+$/.test(word)) return word;
  return `'${word.replaceAll("'", `'\\''`)}'`;
}

/** The words as one shell command line, e.g. `ovs-vsctl set open . 'external-ids:a="b"'`. */
export function shellLine(words: readonly string[]): string {
  return words.map(shellWord).join(' ');
}
