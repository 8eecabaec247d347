/** How esbuild 0.28 wraps a module that is loaded on demand: `__esm({"electron/job.ts"(){`. */
const wrappers = /\b(__(?:esm|commonJS)\(\{\n?)("[^"\n]+")(?=\()/g;

/**
 * A plugin of esbuild that gives the wrappers of all modules the same key instead of their paths. V8 makes a hidden
 * class for each key, and a thousand of them delay every command. It must come before `asciiOnly`, which writes the
 * files.
 * @type {import('esbuild').Plugin}
 */
export const sameModuleKeys = {
  name: 'same-module-keys',
  setup(build) {
    build.onEnd(({ outputFiles = [] }) => {
      for (const file of outputFiles.filter(({ path }) => !path.endsWith('.map'))) {
        // The spaces keep the columns of the source map.
        file.contents = Buffer.from(file.text.replace(wrappers, (_, start, key) => start + 'load'.padEnd(key.length)));
      }
    });
  },
};
