/**
 * Whether a text contains a pattern, in which `*` stands for any characters. Users' patterns have this form, since an
 * untrusted regular expression could block Quorate's process.
 */
export function containsPattern(text: string, pattern: string): boolean {
  let from = 0;
  for (const part of pattern.split('*')) {
    const index = text.indexOf(part, from);
    if (index < 0) return false;
    from = index + part.length;
  }
  return true;
}
