import { join } from 'node:path';
import { build } from 'esbuild';
import { asciiOnly } from './ascii-only.mjs';
import { lazyModules, lazyPackages, buildBundleEntrySource } from './lazy-modules.mjs';
import { leanDockerode } from './lean-dockerode.mjs';
import { sameModuleKeys } from './same-module-keys.mjs';

const root = join(import.meta.dirname, '..', '..');

/** The options that all bundles share. @type {import('esbuild').BuildOptions} */
const commonOptions = {
  absWorkingDir: root,
  bundle: true,
  platform: 'node',
  target: 'node20.19',
  sourcemap: true,
  logLevel: 'warning',
  external: ['electron', 'cpu-features', '*.node'],
  outdir: 'dist',
};

/**
 * The options for an ES module. Its banner defines `require` and `__dirname` for the CommonJS packages in the bundle.
 * @type {import('esbuild').BuildOptions}
 */
const esModuleOptions = {
  ...commonOptions,
  format: 'esm',
  banner: {
    js: "import { createRequire as __createRequire } from 'node:module'; const require = __createRequire(import.meta.url); const __dirname = import.meta.dirname;",
  },
};

/** The options for a CommonJS script. @type {import('esbuild').BuildOptions} */
const commonJsOptions = { ...commonOptions, format: 'cjs', outExtension: { '.js': '.cjs' } };

/**
 * Options that reduce start-up time and memory, for the bundles that users wait for or that run all day. Smaller is
 * better, because V8 reads the whole source and keeps it in memory. Identifiers are not minified, so that stack traces
 * stay readable.
 * @type {import('esbuild').BuildOptions}
 */
const fastStartOptions = {
  minifyWhitespace: true,
  minifySyntax: true,
  lineLimit: 160,
  plugins: [leanDockerode, lazyModules, sameModuleKeys, asciiOnly],
};

/** Bundles each entry point of the backend with its dependencies, so that the package only needs `dist/`. */
export async function bundleBackend() {
  await Promise.all([
    build({
      ...esModuleOptions,
      entryPoints: {
        job: 'electron/job.ts',
        prepare: 'electron/prepare.ts',
        backend: 'electron/desktop/backend.ts',
      },
      ...fastStartOptions,
    }),
    // These bundles load no packages lazily. The owner process of the virtual machines can outlive the installed
    // version that started it, so it must not depend on other files.
    build({
      ...esModuleOptions,
      entryPoints: {
        'vm-owner': 'electron/engines/vm/owner/main.ts',
        main: 'electron/desktop/main.ts',
        launch: 'electron/desktop/launch.ts',
      },
      plugins: [leanDockerode],
    }),
    // The command line is CommonJS, because Node 20 can only cache the compiled code of a script, not of an ES module.
    build({
      ...commonJsOptions,
      entryPoints: { cli: 'electron/cli/main.ts' },
      supported: { 'dynamic-import': false },
      define: { 'import.meta.dirname': '__dirname' },
      logOverride: { 'empty-import-meta': 'error' },
      ...fastStartOptions,
    }),
    // The small launchers of the command line (`cli.js`, as opposed to `cli.cjs` above) and of the web server.
    build({
      ...esModuleOptions,
      entryPoints: { cli: 'electron/cli.ts', serve: 'electron/serve.ts' },
      // An old Node must be able to parse the check of its version.
      target: 'node12.20',
      plugins: [lazyModules],
    }),
    // A sandboxed preload script cannot be an ES module.
    build({ ...commonJsOptions, entryPoints: { preload: 'electron/desktop/preload.ts' } }),
    // The packages that the plugin `lazyModules` leaves out of the bundles above, and loads on first use.
    ...Object.keys(lazyPackages).map((bundleName) =>
      build({
        ...commonOptions,
        format: 'cjs',
        stdin: { contents: buildBundleEntrySource(bundleName), resolveDir: root },
        // Without `navigator`, which Node only has from version 21, pg loads all of `fetch` to detect its runtime.
        ...(bundleName === 'pg' && { define: { navigator: '{"userAgent":"Node.js"}' } }),
        outdir: undefined,
        outfile: `dist/packages/${bundleName}.cjs`,
      }),
    ),
  ]);
}
