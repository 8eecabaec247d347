/**
 * `npm run bench [-- PART…]`: runs the set-up, builds the benchmark, and runs the named parts of it (see
 * test/bench/parts.ts), or all of them.
 */
import { join } from 'node:path';
import { exitOnSetupError, runInTerminal } from './say.mjs';
import { root, setUp, setUpImages } from './setup.mjs';
import { qemu, wordsOf } from './test-parts.mjs';

try {
  const parts = process.argv.slice(2);
  const needsQemu = parts.length === 0 || parts.includes('machines');
  await setUp({ packages: ['chromium-headless-shell', ...(needsQemu ? wordsOf(qemu) : [])], engine: 'docker' });
  const { build } = await import('esbuild');
  await build({
    absWorkingDir: root,
    entryPoints: ['test/bench/bench.ts', 'test/bench/bench-server.ts'],
    outdir: join(root, 'dist'),
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20.19',
    external: ['@playwright/test', 'dockerode'],
    // Bundled CommonJS packages need `require`, which an ES module does not have.
    banner: {
      js: "import { createRequire as __createRequire } from 'node:module'; const require = __createRequire(import.meta.url);",
    },
    logLevel: 'warning',
  });
  const runBench = (...args) => runInTerminal(process.execPath, [join(root, 'dist', 'bench.js'), ...args]);
  // Check the names of the parts first, so that a typo is reported before the images are built.
  process.exitCode = await runBench('--check', ...parts);
  if (process.exitCode === 0) {
    await setUpImages();
    process.exitCode = await runBench(...parts);
  }
} catch (error) {
  exitOnSetupError(error);
}
