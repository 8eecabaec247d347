/**
 * Longest name of a lab. With `-node-50` it still fits into a host name label (63 characters), and it stays readable.
 */
const nameLimit = 32;

/** Why a name is not valid for a lab or snapshot, e.g. `it is empty`; null if it is valid. */
export function invalidNameReason(name: string): string | null {
  if (name === '') return 'it is empty';
  if (!/^[a-z]/.test(name)) return 'it must begin with a lowercase letter';
  if (!/^[a-z0-9-]+$/.test(name)) return 'use only lowercase letters, digits and hyphens';
  if (name.endsWith('-')) return 'it must not end with a hyphen';
  return name.length > nameLimit ? `it has ${name.length} characters, but at most ${nameLimit} are allowed` : null;
}

/** The most similar valid name; null if the text has no usable letters. */
export function suggestName(name: string): string | null {
  const plain = name
    .normalize('NFKD')
    .toLowerCase()
    .replaceAll(/[\u0300-\u036f]/g, '')
    .replaceAll(/[^a-z0-9]+/g, '-')
    .replace(/^[^a-z]+/, '')
    .slice(0, nameLimit)
    .replace(/-+$/, '');
  return plain === '' ? null : plain;
}

/** The first of `<stem>-1`, `<stem>-2`, … that is not taken. */
export function freeName(stem: string, taken: readonly string[]): string {
  let number = 1;
  while (taken.includes(`${stem}-${number}`)) number++;
  return `${stem}-${number}`;
}

/** A free name similar to one that is taken, e.g. `demo-2` for `demo`. */
export function nextFree(name: string, taken: readonly string[]): string {
  const stem = name.replace(/-\d+$/, '').slice(0, nameLimit - 4);
  let number = 2;
  while (taken.includes(`${stem}-${number}`)) number++;
  return `${stem}-${number}`;
}
