/**
 * Whether a text contains a pattern, in which `*` stands for any characters. Users' patterns have this form, since a
 * stranger's regular expression could keep Quorate's process busy.
 */
export function matches(text: string, pattern: string): boolean {
  let from = 0;
  for (const part of pattern.split('*')) {
    const at = text.indexOf(part, from);
    if (at < 0) return false;
    from = at + part.length;
  }
  return true;
}
