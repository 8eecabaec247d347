import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { withLock } from './lock.mjs';
import { ensureModules, assertProjectWritable } from './modules.mjs';
import { exitOnSetupError, runSetupStep } from './say.mjs';
import { fingerprintSources, isFresh, writeStamp } from './stamp.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');

async function bundleBackend() {
  // Imported lazily, because it needs esbuild, which may only just have been installed.
  await (await import('./bundle-backend.mjs')).bundleBackend();
}

async function bundleRenderer() {
  const { build } = await import('vite');
  await build({ configFile: join(root, 'renderer', 'vite.config.ts'), logLevel: 'warn' });
}

/** Bundles Quorate's own programs that run inside nodes. */
async function bundleNodePrograms() {
  for (const image of ['microovn', 'openattic']) {
    const { buildNodePrograms } = await import(
      pathToFileURL(join(root, 'resources', 'images', image, 'build.mjs')).href
    );
    await buildNodePrograms();
  }
}

const resolveFromRoot = (...folders) => folders.map((folder) => join(root, folder));
const commonSources = resolveFromRoot('package-lock.json', 'electron/setup/build.mjs');

/**
 * Builds those parts of the app (backend, renderer, node programs) whose sources have changed. Returns a remark such as
 * `built backend`.
 * @param {import('./say.mjs').Run} runStep wraps the build, e.g. to print its duration; only called if something is
 *   stale
 * @param {readonly string[]} skippedParts the names of parts to leave out
 * @throws SetupError if this user may not write to the folder
 */
export function ensureBuild(runStep = (_title, work) => work(), skippedParts = []) {
  return withLock(root, async () => {
    const staleParts = listStaleParts().filter(({ name }) => !skippedParts.includes(name));
    if (staleParts.length === 0) return 'up to date';
    assertProjectWritable(root);
    return runStep('Building', async () => {
      for (const { bundle, stampFile, fingerprint } of staleParts) {
        await bundle();
        writeStamp(stampFile, fingerprint);
      }
      return `built ${staleParts.map(({ name }) => name).join(', ')}`;
    });
  });
}

/**
 * Lists the parts that must be built again. A part's stamp file stores the fingerprint that its sources had at the last
 * build.
 */
function listStaleParts() {
  const stampFolder = join(root, 'node_modules', '.cache', 'quorate');
  const parts = [
    {
      name: 'backend',
      sources: resolveFromRoot('electron', 'shared'),
      outputs: resolveFromRoot('dist/serve.js', 'dist/cli.js', 'dist/cli.cjs', 'dist/vm-owner.js', 'dist/job.js'),
      bundle: bundleBackend,
    },
    {
      name: 'renderer',
      // The renderer's bundle contains the manual.
      sources: resolveFromRoot('renderer', 'shared', 'docs', 'README.md', 'resources/images', 'resources/recipes'),
      outputs: resolveFromRoot('dist/renderer/index.html'),
      bundle: bundleRenderer,
    },
    {
      name: 'node programs',
      sources: resolveFromRoot('resources/images', 'shared'),
      outputs: resolveFromRoot('resources/images/microovn/dist', 'resources/images/openattic/dist'),
      bundle: bundleNodePrograms,
    },
  ];
  return parts
    .map((part) => ({
      ...part,
      stampFile: join(stampFolder, part.name.replace(' ', '-')),
      fingerprint: fingerprintSources([...part.sources, ...commonSources]),
    }))
    .filter(({ stampFile, fingerprint, outputs }) => !isFresh(stampFile, fingerprint, outputs));
}

// If this file is run as a script rather than imported, it builds at once.
if (process.argv[1] === fileURLToPath(import.meta.url)) {
  try {
    if (!existsSync(join(root, 'node_modules', 'esbuild'))) await ensureModules(root, runSetupStep);
    await ensureBuild(runSetupStep);
  } catch (error) {
    exitOnSetupError(error);
  }
}
