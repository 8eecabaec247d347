const dots = '••••••';

/**
 * The secrets of one run, which must not appear on any screen or in any record, log or export. Commands add to the set
 * as they run.
 */
export class SecretMasker {
  readonly #masks = new Map<string, string>();

  /** Registers a secret. @param hideFully whether to hide even its first characters, because they may be secret too */
  add(value: string, hideFully = false): void {
    if (value === '') return;
    const mask = hideFully ? dots : maskSecret(value);
    // Also mask the form that the secret takes inside a single-quoted shell argument.
    this.#masks.set(value, mask).set(value.replaceAll("'", `'\\''`), mask);
  }

  /** Returns the text with each secret masked, e.g. `microovn cluster join eyJzZWNyZXQiOi…`. */
  mask(text: string): string {
    let masked = text;
    // The replacement is a function, so that a `$` in a mask has no special meaning.
    for (const [value, mask] of this.#masks) masked = masked.replaceAll(value, () => mask);
    return masked;
  }
}

/**
 * Returns the first 14 characters of a long secret, or only dots for a short one. A join token begins with the base64
 * of `{"secret":"`, so these 14 characters show what it is without revealing anything.
 */
function maskSecret(value: string): string {
  return value.length >= 40 ? `${value.slice(0, 14)}…` : dots;
}
