import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { runAsRoot, formatRootCommand } from './as-root.mjs';
import { readSystemFile } from './packages.mjs';
import { askPermission } from './permission.mjs';
import { runQuietly } from './say.mjs';

/** The Debian package of the browser that the tests use. */
export const browserPackage = 'chromium-headless-shell';

/**
 * Whether the tests use Debian's browser package. They do not on Ubuntu, whose Chromium is a snap, or if the user has
 * set `QUORATE_CHROMIUM`.
 */
export const usesBrowserPackage = () =>
  !process.env.QUORATE_CHROMIUM && !/^ID(_LIKE)?=.*ubuntu/m.test(readSystemFile('/etc/os-release'));

/**
 * Provides a browser for the tests where Debian's package is not used: downloads Playwright's Chromium unless the user
 * has named a browser, and sets `QUORATE_CHROMIUM` to it.
 * @param {string} root the project's top folder, with its node modules
 * @throws SetupError
 */
export async function ensureOtherBrowser(root) {
  process.env.QUORATE_CHROMIUM ||= (await import('@playwright/test')).chromium.executablePath();
  if (existsSync(process.env.QUORATE_CHROMIUM)) return process.env.QUORATE_CHROMIUM;
  const playwright = join(root, 'node_modules', '@playwright', 'test', 'cli.js');
  const command = `${formatRootCommand('npx playwright install-deps chromium')} && npx playwright install chromium`;
  await askPermission("Download Playwright's Chromium, and install the libraries that it needs?", command);
  await runAsRoot([process.execPath, playwright, 'install-deps', 'chromium']);
  await runQuietly(process.execPath, [playwright, 'install', '--no-shell', 'chromium']);
  return 'downloaded';
}
