import { join } from 'node:path';
import { test as base, expect } from '@playwright/test';
import { expectAccessible } from './axe.ts';
import { root } from './backend.ts';
import { expectFits } from './layout/layout.ts';
import { screens } from './shell/screens.ts';
import { setScene, type Scene } from './shell/stage.ts';

/**
 * Checks every state of Home and of a run, and every dialog: with axe in both themes, and that nothing is clipped or
 * covered. Also saves screenshots.
 */
const test = base.extend<{ server: (scene: Scene) => ReturnType<typeof setScene> }>({
  server: async ({}, use) => {
    const servers: Awaited<ReturnType<typeof setScene>>[] = [];
    await use(async (scene) => {
      const server = await setScene(scene);
      servers.push(server);
      return server;
    });
    for (const server of servers) await server.close();
  },
});
const looks = [
  { colorScheme: 'light', width: 1440, height: 900 },
  { colorScheme: 'dark', width: 1024, height: 560 },
] as const;

// Otherwise one worker would still be busy with this file long after all others.
test.describe.configure({ mode: 'parallel' });

for (const { name, scene, hash, act, says } of screens) {
  test(`axe finds no serious problem on ${name}`, async ({ page, server }) => {
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await page.goto((await server(scene)).url);
    // A lab of another test can make the browser load the page again, and keys before that would be lost.
    await expect(page.getByText('Skip to main content')).toBeAttached();
    if (hash !== undefined) await page.evaluate((to) => (location.hash = to), hash);
    await act?.(page);
    await expect(page.locator('body')).toContainText(says);
    for (const { colorScheme, width, height } of looks) {
      await page.setViewportSize({ width, height });
      await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
      await expect(page.locator('html')).toHaveAttribute('data-theme', colorScheme);
      await expectAccessible(page, `${name}, ${colorScheme}`);
      expect(await page.evaluate(() => document.documentElement.scrollWidth), name).toBeLessThanOrEqual(width);
      await expectFits(page, name);
      const path = join(root, 'test', 'output', 'screenshots', `shell-${name}-${width}-${colorScheme}.png`);
      await page.screenshot({ path, animations: 'disabled' });
    }
  });
}
