import { builtinModules } from 'node:module';

/**
 * Packages that most commands and the idle backend never use, by the name of their bundle in `dist/packages/`. Those of
 * one bundle share code.
 * @type {Readonly<Record<string, readonly string[]>>}
 */
export const lazyPackages = {
  bash: ['unbash'],
  markdown: [
    'mdast-util-from-markdown',
    'mdast-util-frontmatter',
    'mdast-util-gfm',
    'micromark-extension-frontmatter',
    'micromark-extension-gfm',
  ],
  pg: ['pg'],
  pino: ['pino'],
  tar: ['tar-stream'],
  // Only `tar` unpacks a stranger's archive to the disk safely, and only `tar-stream` rewrites an archive in memory.
  'tar-files': ['tar'],
  ws: ['ws'],
  xml: ['@xmldom/xmldom'],
  xterm: ['@xterm/addon-serialize', '@xterm/addon-unicode11', '@xterm/headless'],
  yaml: ['yaml'],
};

/** @param {string} name as it is imported @returns {string} the expression that loads it */
function loader(name) {
  const bundle = Object.keys(lazyPackages).find((key) => lazyPackages[key].includes(name));
  return bundle === undefined ? `require('node:${name}')` : `require('./packages/${bundle}.cjs')['${name}']`;
}

/** Modules of Node that packages call or extend as a whole, and which are loaded anyway. */
const functions = ['assert', 'events', 'module', 'process', 'stream'];

/**
 * A plugin of esbuild with which these packages and the modules of Node are loaded when one of their exports is first
 * used, although the sources import them as usual. A default export that is a function cannot be called this way.
 * @type {import('esbuild').Plugin}
 */
export const lazyModules = {
  name: 'lazy-modules',
  setup(build) {
    const names = [
      ...Object.values(lazyPackages).flat(),
      ...builtinModules.filter((name) => !functions.includes(name)),
    ];
    build.onResolve({ filter: /./, namespace: 'lazy' }, ({ path }) => ({ path, external: true }));
    build.onResolve({ filter: new RegExp(`^(node:)?(${names.join('|')})$`) }, ({ path }) => ({
      path: path.replace(/^node:/, ''),
      namespace: 'lazy',
    }));
    // The proxy is the prototype, because esbuild copies a module's own properties at once, but keeps its prototype.
    build.onLoad({ filter: /./, namespace: 'lazy' }, ({ path }) => ({
      contents: `let loaded;
        const get = (_, name) => (name === '__esModule' ? undefined : (loaded ??= ${loader(path)})[name]);
        module.exports = Object.create(new Proxy({}, { get }));`,
    }));
  },
};

/** @param {string} bundle a key of `lazyPackages` @returns {string} the source of its entry */
export function packageEntry(bundle) {
  return lazyPackages[bundle].map((name) => `exports['${name}'] = require('${name}');`).join('\n');
}
