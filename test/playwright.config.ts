import { defineConfig } from '@playwright/test';
import { chromiumPath } from './runner/chromium.ts';
import type { Options } from './e2e/app.ts';
import { testWindow } from './e2e/test-window.ts';

// Keeps the backends and desktop apps that tests start from building images in the background.
process.env['QUORATE_MAKE_IMAGES'] = 'no';

/** Tests of one screen against pushed views: no backend and no containers. */
const ofPage = /\.test\.ts$/;
/** Those that run axe and these files are slow, so they belong to the part `layout` instead of `npm test`. */
const slow = /axe finds|(documents|lxd|snapshots)-screen\.test|layout-placement/;

/**
 * Without the first flag, V8 parses the page's script a second time, for the stack of an error that a library creates
 * in advance.
 */
const launchWith = (...flags: readonly string[]) => ({
  executablePath: chromiumPath,
  args: [`--js-flags=${['--no-enable-lazy-source-positions', ...flags].join(' ')}`],
});

/**
 * Compiling the page takes a quarter of a test. So one tab, which Playwright clears, serves all tests of a worker. V8
 * only uses the code that it has kept if it does not parse the script while that arrives. A page is gone before
 * optimising its code would pay off.
 */
const inOneTab = {
  reuseContext: true,
  launchOptions: launchWith('--no-script-streaming', '--no-maglev', '--no-turbofan'),
};

/**
 * Screens, then end to end: real containers behind the web server in Debian's Chromium, two files at a time: each has a
 * backend and labs of its own. With `TEST_WINDOW`, the same specs run in the desktop app instead. Marked `@browser`:
 * what the desktop app does not have, e.g. a second page.
 */
export default defineConfig<Options>({
  testDir: './e2e',
  outputDir: './output/e2e',
  globalSetup: './e2e/build.ts',
  fullyParallel: false,
  workers: 2,
  retries: 0,
  timeout: 180_000,
  expect: { timeout: 20_000 },
  reporter: [['list'], ...(process.env['TEST_REPORT'] === undefined ? [] : [['./runner/page-report.ts'] as const])],
  use: {
    viewport: { width: 1440, height: 900 },
    launchOptions: launchWith(),
    actionTimeout: 30_000,
    screenshot: 'only-on-failure',
    // Nobody opens CI's, and recording takes a tenth of the time. Pictures of every frame would take another; the
    // page's snapshots show as much.
    trace: process.env['CI'] === undefined ? { mode: 'retain-on-failure', screenshots: false } : 'off',
  },
  projects: [
    { name: 'screens', testMatch: ofPage, grepInvert: slow, fullyParallel: true, use: inOneTab },
    { name: 'slow-screens', testMatch: ofPage, grep: slow, use: inOneTab },
    { name: testWindow ?? 'browser', testIgnore: ofPage, ...(testWindow !== null && { grepInvert: /@browser/ }) },
  ],
});
