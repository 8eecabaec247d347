import type { Page } from '@playwright/test';
import { expect, test, useApp } from './app.ts';

const app = useApp();

/**
 * Positions of the groups of recipes or their placeholders in their section, in a large window and in the smallest one.
 */
async function placesOf(page: Page): Promise<readonly unknown[]> {
  await page.setViewportSize({ width: 1024, height: 700 });
  const small = await boxesOf(page);
  await page.setViewportSize({ width: 1440, height: 900 });
  return [small, await boxesOf(page)];
}

function boxesOf(page: Page): Promise<readonly unknown[]> {
  return page.locator('.groups > *').evaluateAll((elements) =>
    elements.map((element) => {
      const { x, y, width, height } = element.getBoundingClientRect();
      return { x, y: y - (element.closest('section')?.getBoundingClientRect().y ?? 0), width, height };
    }),
  );
}

test('the page is shown before the backend has responded @browser', async ({ page }) => {
  let answer: () => void = () => undefined;
  const held = new Promise<void>((resolve) => (answer = resolve));
  await page.routeWebSocket(/\/rpc$/, (socket) => {
    const server = socket.connectToServer();
    server.onMessage((message) => void held.then(() => socket.send(message)));
  });
  await app.open(page);
  await expect(page.getByRole('heading', { name: 'Deploy a cluster' })).toBeVisible();
  await expect(page.getByRole('heading', { name: 'Your labs' })).toBeVisible();
  await expect(page.getByText('Looking for a container engine')).toBeVisible();
  await expect(page.getByText('Looking for labs…')).toBeVisible();
  await expect(page.getByText('No labs yet')).toHaveCount(0);
  const places = await placesOf(page);
  answer();
  await expect(page.getByText(/Docker [\d.]+.* is ready/)).toBeVisible();
  await expect(page.getByRole('button', { name: 'Deploy MicroOVN', exact: true })).toBeEnabled();
  expect(await placesOf(page), 'nothing moves when the recipes arrive').toEqual(places);
});

test('a page whose script could not be loaded says so, and works after a reload @browser', async ({ page }) => {
  let drop = true;
  await page.route(/\/assets\/.*\.js$/, (route) => {
    if (!drop) return route.continue();
    drop = false;
    return route.abort('failed');
  });
  await app.open(page);
  expect(drop).toBe(false);
  await expect(page.getByRole('button', { name: 'Deploy MicroOVN', exact: true })).toBeEnabled();
  await expect(page.getByText('did not load whole')).toHaveCount(0);
});

test('a page whose styles failed to load twice requests them again @browser', async ({ page }) => {
  let drops = 2;
  await page.route(/\/assets\/.*\.css$/, (route) => (drops-- > 0 ? route.abort('failed') : route.continue()));
  await app.open(page);
  // The browser may drop a request itself, when another test creates a network.
  expect(drops).toBeLessThan(0);
  await expect(page.locator('.cards')).toHaveCSS('display', 'grid');
});

test('a page that lost its backend says that it shows old data, and reconnects by itself @browser', async ({
  page,
}) => {
  let cut: () => void = () => undefined;
  let refuse = false;
  await page.routeWebSocket(/\/rpc$/, (socket) => {
    if (refuse) return void socket.close();
    const server = socket.connectToServer();
    cut = () => {
      refuse = true;
      void socket.close();
      void server.close();
    };
  });
  await app.open(page);
  await expect(page.getByRole('button', { name: 'Deploy MicroOVN', exact: true })).toBeEnabled();
  cut();
  const bar = page.getByRole('status').filter({ hasText: 'old' });
  await expect(bar).toBeVisible();
  await expect(page.getByRole('button', { name: 'Deploy MicroOVN', exact: true })).toBeDisabled();
  refuse = false;
  await expect(bar).toHaveCount(0);
  await expect(page.getByRole('button', { name: 'Deploy MicroOVN', exact: true })).toBeEnabled();
});
