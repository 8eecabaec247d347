import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';

/**
 * Bundles programs that run inside the nodes into `dist/` of an image, one file each, for the oldest Node a node may
 * have (Debian 12). They are scripts and no modules, which Node starts faster.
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
    // pg only uses it if it is installed.
    external: ['pg-native'],
    supported: { 'dynamic-import': false },
    banner: { js: '#!/usr/bin/node' },
    logLevel: 'warning',
  });
  // The image takes the whole folder, also what a build of other names left there.
  const made = Object.keys(programs).map((name) => `${name}.cjs`);
  for (const name of readdirSync(join(folder, 'dist'))) if (!made.includes(name)) rmSync(join(folder, 'dist', name));
}
