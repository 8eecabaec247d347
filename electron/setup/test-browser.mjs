import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { runAsRoot, formatRootCommand } from './as-root.mjs';
import { readSystemFile } from './packages.mjs';
import { askPermission } from './permission.mjs';
import { runQuietly } from './say.mjs';

/** The Debian package of the browser that the tests use. */
export const browserPackage = 'chromium-headless-shell';

/**
 * Whether the tests use Debian's browser package. False on Ubuntu, whose Chromium is a snap, and if the user has set
 * `QUORATE_CHROMIUM`.
 */
export const usesBrowserPackage = () =>
  !process.env.QUORATE_CHROMIUM && !/^ID(_LIKE)?=.*ubuntu/m.test(readSystemFile('/etc/os-release'));

/**
 * Provides a browser for tests that do not use Debian's package. `QUORATE_CHROMIUM` defaults to the path of
 * Playwright's Chromium, which is downloaded if the path does not exist.
 * @param {string} root the project's top folder, with its node modules
 * @returns the status to print: the path of an existing browser, or `downloaded`
 * @throws SetupError
 */
export async function ensureOtherBrowser(root) {
  process.env.QUORATE_CHROMIUM ||= (await import('@playwright/test')).chromium.executablePath();
  if (existsSync(process.env.QUORATE_CHROMIUM)) return process.env.QUORATE_CHROMIUM;
  const playwrightCli = join(root, 'node_modules', '@playwright', 'test', 'cli.js');
  const manualCommand = `${formatRootCommand('npx playwright install-deps chromium')} && npx playwright install chromium`;
  await askPermission("Download Playwright's Chromium, and install the libraries that it needs?", manualCommand);
  await runAsRoot([process.execPath, playwrightCli, 'install-deps', 'chromium']);
  await runQuietly(process.execPath, [playwrightCli, 'install', '--no-shell', 'chromium']);
  return 'downloaded';
}
