import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { runAsRoot, typed } from './as-root.mjs';
import { systemFile } from './packages.mjs';
import { askPermission } from './permission.mjs';
import { runQuietly } from './say.mjs';

/** The browser of the tests on Debian. */
export const browserPackage = 'chromium-headless-shell';

/** False on Ubuntu, whose Chromium is a snap, and if the user has named a browser. */
export const usesBrowserPackage = () =>
  !process.env.QUORATE_CHROMIUM && !/^ID(_LIKE)?=.*ubuntu/m.test(systemFile('/etc/os-release'));

/**
 * Downloads Playwright's Chromium unless the user has named a browser, and names it for the tests in
 * `QUORATE_CHROMIUM`.
 * @param {string} root top folder of the project, with its node modules
 * @throws SetupError
 */
export async function ensureOtherBrowser(root) {
  process.env.QUORATE_CHROMIUM ||= (await import('@playwright/test')).chromium.executablePath();
  if (existsSync(process.env.QUORATE_CHROMIUM)) return process.env.QUORATE_CHROMIUM;
  const playwright = join(root, 'node_modules', '@playwright', 'test', 'cli.js');
  const command = `${typed('npx playwright install-deps chromium')} && npx playwright install chromium`;
  await askPermission("Download Playwright's Chromium, and install the libraries that it needs?", command);
  await runAsRoot([process.execPath, playwright, 'install-deps', 'chromium']);
  await runQuietly(process.execPath, [playwright, 'install', '--no-shell', 'chromium']);
  return 'downloaded';
}
