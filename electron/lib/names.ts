/**
 * The maximum length of a lab's name. With `-node-50` it still fits into a host name label (63 characters), and it
 * stays readable.
 */
const maxNameLength = 32;

/** Returns why a name is not valid for a lab or snapshot, e.g. `it is empty`; null if it is valid. */
export function describeInvalidName(name: string): string | null {
  if (name === '') return 'it is empty';
  if (!/^[a-z]/.test(name)) return 'it must begin with a lowercase letter';
  if (!/^[a-z0-9-]+$/.test(name)) return 'use only lowercase letters, digits and hyphens';
  if (name.endsWith('-')) return 'it must not end with a hyphen';
  return name.length > maxNameLength
    ? `it has ${name.length} characters, but at most ${maxNameLength} are allowed`
    : null;
}

/** Returns the valid name that is most similar to an invalid one; null if the text has no usable letters. */
export function suggestName(name: string): string | null {
  const sanitised = name
    .normalize('NFKD')
    .toLowerCase()
    // Remove the accents that NFKD has separated from their letters.
    .replaceAll(/[\u0300-\u036f]/g, '')
    .replaceAll(/[^a-z0-9]+/g, '-')
    .replace(/^[^a-z]+/, '')
    .slice(0, maxNameLength)
    .replace(/-+$/, '');
  return sanitised === '' ? null : sanitised;
}

/** Returns the first of `<stem>-1`, `<stem>-2`, … that is not taken. */
export function findFreeName(stem: string, taken: readonly string[]): string {
  let number = 1;
  while (taken.includes(`${stem}-${number}`)) number++;
  return `${stem}-${number}`;
}

/** Returns a free name similar to one that is taken, e.g. `demo-2` for `demo`. */
export function findSimilarFreeName(name: string, taken: readonly string[]): string {
  // Drop an existing number, and leave four characters for a suffix such as `-123`.
  const stem = name.replace(/-\d+$/, '').slice(0, maxNameLength - 4);
  let number = 2;
  while (taken.includes(`${stem}-${number}`)) number++;
  return `${stem}-${number}`;
}
