/** Whether a text has a name, id or address as a whole: `node-1` is not in `node-12`, nor `10.0.0.1` in `10.0.0.12`. */
export function mentionsWord(text: string, word: string): boolean {
  const escapedWord = word.replaceAll(/[.*+?^${}()|[\]\\]/g, String.raw`\$&`);
  return word !== '' && new RegExp(String.raw`(?<![\w-])${escapedWord}(?![\w-])`).test(text);
}
