/**
 * `npm run package`: builds the npm package and all desktop packages for this system in `release/`. Arguments after
 * `--` go to electron-builder.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { ensureModules, runNpm } from './modules.mjs';
import { exitOnSetupError, runInTerminal, runSetupStep } from './say.mjs';

const root = join(import.meta.dirname, '..', '..');

/** Packs what npm would install. Its script `prepare` first builds the files that all packages contain. */
async function packForNpm() {
  mkdirSync(join(root, 'release'), { recursive: true });
  const output = await runNpm(['pack', '--pack-destination=release'], root);
  return output.trim().split('\n').at(-1);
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
