/**
 * `npm run package`: builds the npm package and all desktop packages for this system in `release/`. Arguments after
 * `--` go to electron-builder.
 */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ensureModules, runNpm } from './modules.mjs';
import { exitOnSetupError, runInTerminal, runQuietly, runSetupStep } from './say.mjs';

const root = join(import.meta.dirname, '..', '..');

/** Packs what npm would install, and unpacks it to `release/package`, which becomes part of the desktop packages. */
async function packForNpm() {
  const release = join(root, 'release');
  rmSync(join(release, 'package'), { recursive: true, force: true });
  mkdirSync(release, { recursive: true });
  const output = await runNpm(['pack', '--pack-destination=release'], root);
  const filename = output.trim().split('\n').at(-1);
  await runQuietly('tar', ['-xzf', filename], { cwd: release });
  return filename;
}

try {
  await ensureModules(root, runSetupStep);
  await runSetupStep('npm package', packForNpm);
  const builder = join(root, 'node_modules', 'electron-builder', 'cli.js');
  const args = [builder, '--publish', 'never', ...process.argv.slice(2)];
  process.exitCode = await runInTerminal(process.execPath, args, { cwd: root });
} catch (error) {
  exitOnSetupError(error);
}
