/** `npm run --silent quorate -- VERB`: runs the command line. Builds it first if its sources have changed. */
import { join } from 'node:path';
import { ensureModules } from './modules.mjs';
import { exitOnSetupError, runSetupStep } from './say.mjs';

const root = join(import.meta.dirname, '..', '..');
try {
  await ensureModules(root, runSetupStep);
  const { ensureBuild } = await import('./build.mjs');
  await ensureBuild(runSetupStep);
} catch (error) {
  exitOnSetupError(error);
}
// Run the command line in this process, as if it had been started directly.
process.argv.splice(1, 1, join(root, 'dist', 'cli.js'));
await import('../../dist/cli.js');
