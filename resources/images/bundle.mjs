import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';

/**
 * Bundles the programs that run inside nodes into an image's `dist/`, one file each, for the oldest Node.js that a node
 * may have (Debian 12). The output is CommonJS rather than ES modules, because Node.js starts it faster.
 */
export async function bundlePrograms(imageFolder, entryFileByProgram) {
  await build({
    absWorkingDir: imageFolder,
    entryPoints: entryFileByProgram,
    outdir: 'dist',
    outExtension: { '.js': '.cjs' },
    bundle: true,
    platform: 'node',
    target: 'node18',
    format: 'cjs',
    // `pg` tries to load this optional module, and works without it.
    external: ['pg-native'],
    supported: { 'dynamic-import': false },
    banner: { js: '#!/usr/bin/node' },
    logLevel: 'warning',
  });
  // Remove stale bundles, because the image includes the whole folder.
  const bundleFiles = Object.keys(entryFileByProgram).map((name) => `${name}.cjs`);
  for (const name of readdirSync(join(imageFolder, 'dist')))
    if (!bundleFiles.includes(name)) rmSync(join(imageFolder, 'dist', name));
}
