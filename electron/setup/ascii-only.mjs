import { mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

/**
 * An esbuild plugin that escapes all non-ASCII characters in a bundle, including those in comments and regular
 * expressions, which esbuild leaves. A single one makes V8 store the whole source with two bytes per character.
 * @type {import('esbuild').Plugin}
 */
export const asciiOnly = {
  name: 'ascii-only',
  setup(build) {
    const options = build.initialOptions;
    // Compile template literals away, because in a tagged template an escape would change the raw text.
    options.supported = { ...options.supported, 'template-literal': false };
    // The plugin writes the files itself, after it has escaped them.
    options.write = false;
    build.onEnd(async ({ outputFiles = [] }) => {
      for (const { path, text } of outputFiles) {
        await mkdir(dirname(path), { recursive: true });
        await writeFile(path, text.replace(/[\x80-\uffff]/g, escapeCharacter));
      }
    });
  },
};

/** Returns the Unicode escape sequence of a character. @param {string} character one UTF-16 code unit */
const escapeCharacter = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
