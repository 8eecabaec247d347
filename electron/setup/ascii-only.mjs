import { mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

/**
 * A plugin of esbuild that also escapes the characters beyond ASCII in comments and regular expressions. With a single
 * one, V8 needs two bytes for each character of the source, which it keeps in memory.
 * @type {import('esbuild').Plugin}
 */
export const asciiOnly = {
  name: 'ascii-only',
  setup(build) {
    const options = build.initialOptions;
    // In a tagged template, an escape would change the raw text.
    options.supported = { ...options.supported, 'template-literal': false };
    options.write = false;
    build.onEnd(async ({ outputFiles = [] }) => {
      for (const { path, text } of outputFiles) {
        await mkdir(dirname(path), { recursive: true });
        await writeFile(path, text.replace(/[\x80-\uffff]/g, escaped));
      }
    });
  },
};

/** @param {string} character one UTF-16 code unit */
const escaped = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
