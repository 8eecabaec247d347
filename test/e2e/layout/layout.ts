import { fileURLToPath } from 'node:url';
import { expect, type Page } from '@playwright/test';
import { buildSync } from 'esbuild';
import type { layoutFaults } from './in-page/faults.ts';

/** The page in the usual window, and in the smallest one. */
export const windows = [
  { width: 1440, height: 900 },
  { width: 1024, height: 560 },
] as const;

/** The page on a Full HD screen at 150 %, without the taskbar, the title bar and the menu. */
export const laptopWindow = { width: 1280, height: 610 } as const;

const [{ text: source } = { text: '' }] = buildSync({
  entryPoints: [fileURLToPath(new URL('in-page/faults.ts', import.meta.url))],
  bundle: true,
  write: false,
  globalName: 'layout',
  footer: { js: 'globalThis.layout = layout;' },
}).outputFiles;

/** What is clipped, covered, printed over something else or too small to use in the current window. */
export async function faultsOf(page: Page): Promise<string[]> {
  if (!(await page.evaluate(() => 'layout' in globalThis))) await page.evaluate(source);
  return page.evaluate(() => {
    // Of the fonts that the page can get, DejaVu is the widest.
    document.documentElement.style.setProperty('--sans', '"DejaVu Sans"');
    document.documentElement.style.setProperty('--mono', '"DejaVu Sans Mono"');
    return (globalThis as unknown as { layout: { layoutFaults: typeof layoutFaults } }).layout.layoutFaults();
  });
}

/**
 * Expects no fault in the current window. The test goes on after one, so that a run lists all of them.
 * @param where e.g. `Home, with six labs`
 */
export async function expectFits(page: Page, where: string): Promise<void> {
  const message = `layout of ${where}, ${page.viewportSize()?.width} wide`;
  let faults: string[] = [];
  // The canvas and menus find their places a few frames after a change, so only a fault that stays counts.
  for (let look = 0; look < 3; look++) {
    await settled(page);
    if ((faults = await faultsOf(page)).length === 0) break;
  }
  expect.soft(faults, message).toEqual([]);
}

/** Expects no layout fault at either of the sizes in {@link windows}. */
export async function expectFitsBoth(page: Page, where: string): Promise<void> {
  for (const size of windows) {
    await page.setViewportSize(size);
    await expectFits(page, where);
  }
}

/** Waits until the page has reacted to its size, and nothing moves any more. */
async function settled(page: Page): Promise<void> {
  await page.evaluate(async () => {
    for (let frame = 0; frame < 2; frame++) await new Promise(requestAnimationFrame);
    for (const one of document.getAnimations()) if (one.effect?.getTiming().iterations !== Infinity) one.finish();
  });
}
