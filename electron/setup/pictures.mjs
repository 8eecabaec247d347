/**
 * `npm run pictures [-- -g TITLE]`: runs the set-up, and takes the screenshots in docs/pictures from real labs (see
 * test/pictures).
 */
import { join } from 'node:path';
import { exitOnSetupError, runInTerminal } from './say.mjs';
import { root, setUp, setUpImages } from './setup.mjs';
import { browserPackage } from './test-browser.mjs';

try {
  await setUp({ packages: [browserPackage, 'pngquant'], engine: 'docker' });
  await setUpImages(['ovn', 'microovn', 'postgres']);
  const playwright = join(root, 'node_modules', '@playwright', 'test', 'cli.js');
  const config = join(root, 'test', 'pictures', 'playwright.config.ts');
  const args = ['test', '--config', config, ...process.argv.slice(2)];
  process.exitCode = await runInTerminal(process.execPath, [playwright, ...args]);
} catch (error) {
  exitOnSetupError(error);
}
