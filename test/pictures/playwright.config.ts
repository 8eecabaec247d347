import { defineConfig } from '@playwright/test';
import tests from '../playwright.config.ts';

/** The browser of the end-to-end tests, set so that the pictures do not depend on who takes them. */
export default defineConfig({
  outputDir: '../output/pictures',
  timeout: 600_000,
  expect: { timeout: 120_000 },
  reporter: 'list',
  use: { ...tests.use, actionTimeout: 120_000, trace: 'off', colorScheme: 'light', locale: 'en-GB', timezoneId: 'UTC' },
});
