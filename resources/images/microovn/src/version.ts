/**
 * The version of Quorate's `microovn`, as `microovn --version` prints it. The suffix shows that this is not Canonical's
 * program.
 */
export const VERSION = '0.1.0-quorate';
