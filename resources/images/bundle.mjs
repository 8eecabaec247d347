import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';

/**
 * Bundles the programs that run inside nodes into an image's `dist/`, one file each, for the oldest Node.js that a node
 * may have (Debian 12). The output is CommonJS rather than ES modules, because Node.js starts it faster.
 */
export async function bundlePrograms(folder, programs) {
  await build({
    absWorkingDir: folder,
    entryPoints: programs,
    outdir: 'dist',
    outExtension: { '.js': '.cjs' },
    bundle: true,
    platform: 'node',
    target: 'node18',
    format: 'cjs',
    // `pg` only loads this module if it is installed.
    external: ['pg-native'],
    supported: { 'dynamic-import': false },
    banner: { js: '#!/usr/bin/node' },
    logLevel: 'warning',
  });
  // Remove stale bundles, because the image includes the whole folder.
  const outputs = Object.keys(programs).map((name) => `${name}.cjs`);
  for (const name of readdirSync(join(folder, 'dist'))) if (!outputs.includes(name)) rmSync(join(folder, 'dist', name));
}
