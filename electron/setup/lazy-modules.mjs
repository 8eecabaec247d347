import { builtinModules } from 'node:module';

/**
 * The packages that most commands and the idle backend never use, by the name of their bundle in `dist/packages/`. The
 * packages of one bundle share code.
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
  // Both are needed: only `tar` safely unpacks an untrusted archive to disk, and only `tar-stream` rewrites an archive
  // in memory.
  'tar-files': ['tar'],
  ws: ['ws'],
  xml: ['@xmldom/xmldom'],
  xterm: ['@xterm/addon-serialize', '@xterm/addon-unicode11', '@xterm/headless'],
  yaml: ['yaml'],
};

/**
 * Builds the `require` expression that loads a lazy package from its bundle, or else a built-in module.
 * @param {string} name the name by which the module is imported
 * @returns {string}
 */
function buildRequireExpression(name) {
  const bundle = Object.keys(lazyPackages).find((key) => lazyPackages[key].includes(name));
  return bundle === undefined ? `require('node:${name}')` : `require('./packages/${bundle}.cjs')['${name}']`;
}

/**
 * Built-in modules that are not made lazy, because packages call or extend the module object itself. That costs
 * nothing, since Node loads them at startup anyway.
 */
const eagerBuiltins = ['assert', 'events', 'module', 'process', 'stream'];

/**
 * An esbuild plugin that defers loading `lazyPackages` and Node's built-in modules until one of their exports is first
 * used, although the sources import them as usual. A lazy module is a plain object, so it cannot itself be called as a
 * function.
 * @type {import('esbuild').Plugin}
 */
export const lazyModules = {
  name: 'lazy-modules',
  setup(build) {
    const lazyNames = [
      ...Object.values(lazyPackages).flat(),
      ...builtinModules.filter((name) => !eagerBuiltins.includes(name)),
    ];
    // The `require` inside a stand-in (see below) is external, so that the real module stays out of the main bundle.
    build.onResolve({ filter: /./, namespace: 'lazy' }, ({ path }) => ({ path, external: true }));
    // Each import of a lazy name is redirected to a stand-in module in the namespace `lazy`.
    build.onResolve({ filter: new RegExp(`^(node:)?(${lazyNames.join('|')})$`) }, ({ path }) => ({
      path: path.replace(/^node:/, ''),
      namespace: 'lazy',
    }));
    // The stand-in loads the real module when a property is first read, through a proxy. The proxy is the prototype of
    // the exports rather than the exports object itself. esbuild copies a module's own properties on import, which
    // would load the module at once, whereas it keeps the prototype as it is.
    build.onLoad({ filter: /./, namespace: 'lazy' }, ({ path }) => ({
      contents: `let loaded;
        const get = (_, name) => (name === '__esModule' ? undefined : (loaded ??= ${buildRequireExpression(path)})[name]);
        module.exports = Object.create(new Proxy({}, { get }));`,
    }));
  },
};

/**
 * Generates the source of a lazy bundle's entry point.
 * @param {string} bundle a key of `lazyPackages`
 * @returns {string}
 */
export function buildBundleEntrySource(bundle) {
  return lazyPackages[bundle].map((name) => `exports['${name}'] = require('${name}');`).join('\n');
}
