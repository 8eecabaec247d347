/** The secrets of one run, which must not appear on any screen or in any record, log or export. Commands add to them while they run. */
export class Secrets {
  readonly #values = new Set<string>();

  add(value: string): void {
    if (value !== '') this.#values.add(value);
  }

  /** The text with each secret cut to its first characters, e.g. `microovn cluster join eyJzZWNyZXQiOi…`. */
  mask(text: string): string {
    let masked = text;
    for (const value of this.#values) masked = masked.replaceAll(value, maskSecret(value));
    return masked;
  }
}

/**
 * The first 14 characters of a long secret, otherwise only dots. A join token begins with base64 of `{"secret":"`, so these 14 characters
 * show what it is, but contain nothing secret.
 */
function maskSecret(value: string): string {
  return value.length >= 40 ? `${value.slice(0, 14)}…` : '••••••';
}
