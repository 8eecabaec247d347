import { secretMask as dots } from '../../lib/secrets/secret-parameters.ts';
import { passwordPatterns } from '../../lib/secrets/mask-passwords.ts';
import type { WireError } from '../../../shared/errors.ts';

/** A shorter secret is only masked as a whole word. Otherwise it would garble every word that contains it. */
const minDistinctLength = 8;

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

  /**
   * Registers the user's own secrets, also in the forms that they have in JSON and SQL. A program may print only the
   * password of a URL, or one line of a key, so such parts count too.
   */
  addUserSecrets(values: readonly string[]): this {
    for (const value of values) {
      const passwords = passwordPatterns.flatMap((pattern) =>
        [...value.replaceAll('$', '%').matchAll(pattern)].map(({ 0: match, 1: prefix = '', index }) =>
          value.slice(index + prefix.length, index + match.length),
        ),
      );
      const lines = value.split('\n').map((line) => line.trim());
      for (const part of [value, ...lines, ...passwords]) {
        const inJson = JSON.stringify(part).slice(1, -1);
        for (const form of [JSON.stringify(inJson).slice(1, -1), inJson, part.replaceAll(/['\\]/g, '$&$&'), part])
          this.add(form, /* hideFully */ true);
      }
    }
    return this;
  }

  /** Returns the text with each secret masked, e.g. `microovn cluster join eyJzZWNyZXQiOi…`. */
  mask(text: string): string {
    let masked = text;
    // One secret can be a part of another, so the longest goes first.
    for (const [value, mask] of [...this.#masks].toSorted(([a], [b]) => b.length - a.length))
      // The replacement is a function, so that a `$` in a mask has no special meaning.
      masked = masked.replaceAll(value, (_match, index: number, whole: string) =>
        value.length < minDistinctLength &&
        /[a-z\d]/i.test(whole.charAt(index - 1) + whole.charAt(index + value.length))
          ? value
          : mask,
      );
    return masked;
  }

  /** Returns an error with each secret masked in its texts. */
  maskError(error: WireError): WireError {
    const { detail, message, fix, ...otherFields } = error;
    return {
      ...otherFields,
      message: this.mask(message),
      ...(detail === undefined ? {} : { detail: this.mask(detail) }),
      ...(fix === undefined ? {} : { fix: this.mask(fix) }),
    };
  }
}

/**
 * Returns the first 14 characters of a long secret, or only dots for a short one. A join token begins with the base64
 * of `{"secret":"`, so these 14 characters show what it is without revealing anything.
 */
function maskSecret(value: string): string {
  return value.length >= 40 ? `${value.slice(0, 14)}…` : dots;
}
