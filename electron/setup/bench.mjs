/** `npm run bench [-- PART…]`: sets up, builds the benchmark and runs these parts (see test/bench/parts.ts), or all. */
import { join } from 'node:path';
import { fail, runInTerminal } from './say.mjs';
import { root, setUp, setUpImages } from './setup.mjs';

try {
  await setUp({ packages: ['chromium-headless-shell'], engine: 'docker' });
  const { build } = await import('esbuild');
  await build({
    absWorkingDir: root,
    entryPoints: ['test/bench/bench.ts', 'test/bench/bench-door.ts'],
    outdir: join(root, 'dist'),
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20.19',
    external: ['@playwright/test', 'dockerode'],
    banner: {
      js: "import { createRequire as __createRequire } from 'node:module'; const require = __createRequire(import.meta.url);",
    },
    logLevel: 'warning',
  });
  const bench = (...words) => runInTerminal(process.execPath, [join(root, 'dist', 'bench.js'), ...words]);
  const parts = process.argv.slice(2);
  // A wrong name must not cost the time to build the images.
  process.exitCode = await bench('--check', ...parts);
  if (process.exitCode === 0) {
    await setUpImages();
    process.exitCode = await bench(...parts);
  }
} catch (error) {
  fail(error);
}
