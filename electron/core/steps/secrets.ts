const dots = '••••••';

/**
 * The secrets of one run, which must not appear on any screen or in any record, log or export. Commands add to them
 * while they run.
 */
export class Secrets {
  readonly #masks = new Map<string, string>();

  /** @param wholly shows nothing of it, because its first characters may be secret, too */
  add(value: string, wholly = false): void {
    if (value === '') return;
    const mask = wholly ? dots : maskSecret(value);
    // The second form is the one within a quoted word of a command line.
    this.#masks.set(value, mask).set(value.replaceAll("'", `'\\''`), mask);
  }

  /** The text with each secret cut to its first characters, e.g. `microovn cluster join eyJzZWNyZXQiOi…`. */
  mask(text: string): string {
    let masked = text;
    for (const [value, mask] of this.#masks) masked = masked.replaceAll(value, () => mask);
    return masked;
  }
}

/**
 * The first 14 characters of a long secret, otherwise only dots. A join token begins with base64 of `{"secret":"`, so
 * these 14 characters show what it is, but contain nothing secret.
 */
function maskSecret(value: string): string {
  return value.length >= 40 ? `${value.slice(0, 14)}…` : dots;
}
