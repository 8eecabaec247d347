import { expect } from '@playwright/test';
import { withPackagedApp } from './packaged-app.ts';

/**
 * A smoke test of a packaged app, for machines without a container engine. Usage, with Node 24:
 * `node test/desktop/shows-home.ts PROGRAM [ARGUMENT…]`. It fails unless the app shows the Home screen with the recipes
 * from its backend.
 */
const timeout = 60_000;
await withPackagedApp(process.argv.slice(2), async (page) => {
  await expect(page.getByRole('heading', { name: 'Deploy a cluster' })).toBeVisible({ timeout });
  await expect(page.getByRole('article', { name: 'MicroOVN' })).toBeVisible({ timeout });
  console.log(`${process.argv[2]} shows Home.`);
});
