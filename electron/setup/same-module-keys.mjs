/**
 * Matches the wrapper that esbuild 0.28 puts around a module that is loaded on demand: `__esm({"electron/job.ts"(){`.
 */
const wrapperPattern = /\b(__(?:esm|commonJS)\(\{\n?)("[^"\n]+")(?=\()/g;

/**
 * An esbuild plugin that gives the wrappers of all modules the same key instead of their paths. V8 creates a hidden
 * class for each key, and a thousand of them delay every command. It must come before `asciiOnly`, which writes the
 * files.
 * @type {import('esbuild').Plugin}
 */
export const sameModuleKeys = {
  name: 'same-module-keys',
  setup(build) {
    build.onEnd(({ outputFiles = [] }) => {
      for (const file of outputFiles.filter(({ path }) => !path.endsWith('.map'))) {
        // Padding with spaces keeps the columns of the source map valid.
        file.contents = Buffer.from(
          file.text.replace(wrapperPattern, (_, start, key) => start + 'load'.padEnd(key.length)),
        );
      }
    });
  },
};
