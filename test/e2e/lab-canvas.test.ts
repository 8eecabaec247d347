import { expect } from '@playwright/test';
import { test } from './layout/test.ts';
import { nodeOn, openScreen, typed } from './lab/screen.ts';

test('the canvas can be used with the keyboard: arrows, Home, End, Space and Enter, and back from a terminal', async ({
  page,
}) => {
  const server = await openScreen(page);
  await nodeOn(page, 'node-1').focus();
  await page.keyboard.press('ArrowLeft');
  await expect(nodeOn(page, 'node-2')).toBeFocused();
  await page.keyboard.press('End');
  await expect(nodeOn(page, 'node-3')).toBeFocused();
  await page.keyboard.press('Home');
  await expect(nodeOn(page, 'node-1')).toBeFocused();
  await expect(page.locator('[data-node][tabindex="0"]')).toHaveCount(1);
  await page.keyboard.press('Space');
  await expect(page.getByRole('complementary', { name: 'node-1' })).toContainText('Server ID');
  await page.keyboard.press('Enter');
  await expect(page.locator('.xterm-helper-textarea')).toBeFocused();
  await page.keyboard.type('ls');
  await expect.poll(() => typed(server).join('')).toBe('node-1: lnode-1: s');
  await page.keyboard.press('Control+Shift+ArrowUp');
  await expect(page.getByRole('tab', { name: 'node-1' })).toBeFocused();
  expect(server.complaints).toEqual([]);
});

for (const [width, height] of [
  [1440, 900],
  [1440, 760],
  [1280, 759],
  [1024, 700],
] as const) {
  test(`the whole canvas is visible at ${String(width)} x ${String(height)}, and nothing is hidden by its controls`, async ({
    page,
  }) => {
    await page.setViewportSize({ width, height });
    for (const nodes of [1, 3, 5, 6, 9]) {
      await page.goto('about:blank');
      await openScreen(page, { nodes, leaders: { cluster: 1, nb: 1, sb: 1 } });
      const found = await page.evaluate(() => {
        const boxes = (selector: string) =>
          [...document.querySelectorAll(selector)].map((one) => one.getBoundingClientRect());
        const [canvas] = boxes('.canvas');
        const drawn = boxes('.canvas .node, .canvas .link');
        const floating = boxes('.canvas > .corner, .canvas .svelte-flow__attribution').filter((box) => box.width > 0);
        const meets = (one: DOMRect, other: DOMRect) =>
          one.left < other.right && other.left < one.right && one.top < other.bottom && other.top < one.bottom;
        return {
          nodes: boxes('.canvas .node').length,
          cut: drawn.filter(
            (box) => canvas && (box.left < canvas.left || box.right > canvas.right || box.top < canvas.top),
          ),
          under: drawn.filter((box) => floating.some((one) => meets(one, box))),
        };
      });
      expect(found, `${String(nodes)} nodes`).toEqual({ nodes, cut: [], under: [] });
    }
  });
}

test('a node can be moved on the grid, and stays there after a reload', async ({ page }) => {
  await openScreen(page);
  const before = await nodeOn(page, 'node-1').boundingBox();
  await page.mouse.move((before?.x ?? 0) + 60, (before?.y ?? 0) + 12);
  await page.mouse.down();
  await page.mouse.move((before?.x ?? 0) + 100, (before?.y ?? 0) + 90, { steps: 5 });
  await page.mouse.up();
  const places = await page.evaluate(
    () =>
      JSON.parse(localStorage.getItem('quorate.lab.microovn-1.places') ?? '{}') as Record<
        string,
        { x: number; y: number }
      >,
  );
  expect(Math.abs((places['node-1']?.y ?? 0) - 56) % 16).toBe(0);
  expect(places['node-1']?.y).toBeGreaterThan(48);
  await page.reload();
  await expect(nodeOn(page, 'node-1')).toBeVisible();
  const tops = await page
    .locator('[data-node]')
    .evaluateAll((all) => all.map((one) => one.getBoundingClientRect().top));
  expect((tops[0] ?? 0) - (before?.y ?? 0)).toBeGreaterThan(40);
  // No check of the layout: a node that the user has moved may cover anything.
  await page.goto('about:blank');
});

test('Ctrl+Z undoes the move of a node, except in a terminal, where the shell gets it', async ({ page }) => {
  const server = await openScreen(page);
  const top = () => nodeOn(page, 'node-1').evaluate((one) => Math.round(one.getBoundingClientRect().top));
  const before = await top();
  const drag = async () => {
    await nodeOn(page, 'node-1').hover({ position: { x: 60, y: 12 } });
    const from = await nodeOn(page, 'node-1').boundingBox();
    await page.mouse.down();
    await page.mouse.move((from?.x ?? 0) + 60, (from?.y ?? 0) + 92, { steps: 5 });
    await page.mouse.up();
  };
  await drag();
  const once = await top();
  expect(once).toBeGreaterThan(before + 40);
  await drag();
  expect(await top()).toBeGreaterThan(once + 20);
  await page.keyboard.press('Control+z');
  await expect.poll(top).toBe(once);
  await nodeOn(page, 'node-3').locator('b').first().dblclick();
  await expect(page.locator('.xterm-helper-textarea')).toBeFocused();
  await page.keyboard.press('Control+z');
  await expect.poll(() => typed(server)).toEqual(['node-3: \x1a']);
  await page.getByRole('tab', { name: 'Recorder' }).click();
  await expect.poll(top).toBe(once);
  await nodeOn(page, 'node-3').focus();
  await page.keyboard.press('Control+z');
  await expect.poll(top).toBe(before);
});

test('a double click anywhere on a node opens its shell', async ({ page }) => {
  await openScreen(page);
  await nodeOn(page, 'node-3').getByRole('button').last().dblclick();
  await expect(page.getByRole('tab', { name: 'node-3' })).toHaveAttribute('aria-selected', 'true');
  await expect(page.locator('.xterm-helper-textarea')).toBeFocused();
});

test('the canvas moves without animation if the system asks for reduced motion', async ({ page }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await openScreen(page);
  await nodeOn(page, 'node-1').focus();
  const zooms = await page.evaluate(async () => {
    const seen = new Set<string>();
    const look = () => seen.add(document.querySelector<HTMLElement>('.svelte-flow__viewport')?.style.transform ?? '');
    look();
    document.activeElement?.dispatchEvent(new KeyboardEvent('keydown', { key: '+', bubbles: true }));
    for (let frame = 0; frame < 20; frame += 1) {
      await new Promise((resolve) => requestAnimationFrame(resolve));
      look();
    }
    return seen.size;
  });
  expect(zooms).toBe(2);
});

test('the canvas shows everything again if the window changes, even if the user had zoomed in', async ({ page }) => {
  await openScreen(page);
  const zoomIn = page.getByRole('button', { name: 'Zoom in' });
  for (let times = 0; times < 4; times += 1) await zoomIn.click();
  await expect(nodeOn(page, 'node-3')).not.toBeInViewport({ ratio: 1 });
  await page.setViewportSize({ width: 1300, height: 800 });
  for (const node of ['node-1', 'node-2', 'node-3']) await expect(nodeOn(page, node)).toBeInViewport({ ratio: 1 });
});
