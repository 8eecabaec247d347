import { fileURLToPath } from 'node:url';
import { expect, type Page } from '@playwright/test';
import { buildSync } from 'esbuild';
import type { layoutFaults } from './in-page/faults.ts';

/** The usual window, and the smallest one. */
export const windows = [
  { width: 1440, height: 900 },
  { width: 1024, height: 700 },
] as const;

const [{ text: source } = { text: '' }] = buildSync({
  entryPoints: [fileURLToPath(new URL('in-page/faults.ts', import.meta.url))],
  bundle: true,
  write: false,
  globalName: 'globalThis.layout',
}).outputFiles;

/** What is clipped, covered or printed over something else in the current window. */
export async function faultsOf(page: Page): Promise<string[]> {
  if (!(await page.evaluate(() => 'layout' in globalThis))) await page.evaluate(source);
  return page.evaluate(async () => {
    // Of the fonts that the page can get, DejaVu is the widest.
    document.documentElement.style.setProperty('--sans', '"DejaVu Sans"');
    document.documentElement.style.setProperty('--mono', '"DejaVu Sans Mono"');
    return (globalThis as unknown as { layout: { layoutFaults: typeof layoutFaults } }).layout.layoutFaults();
  });
}

/**
 * Expects a sound layout in both {@link windows}. The test goes on after a fault, so that one run lists all of them.
 * @param where e.g. `Home, with six labs`
 */
export async function expectLayout(page: Page, where: string): Promise<void> {
  const before = page.viewportSize();
  const isCurrent = ({ width }: { width: number }) => Number(width === before?.width);
  for (const size of windows.toSorted((a, b) => isCurrent(a) - isCurrent(b))) {
    await page.setViewportSize(size);
    // The canvas and menus find their places a few frames after a change of size.
    const message = `layout of ${where}, ${size.width} wide`;
    await expect
      .configure({ soft: true })
      .poll(() => settled(page).then(() => faultsOf(page)), { message, timeout: 4000, intervals: [500] })
      .toEqual([]);
  }
  if (before !== null) await page.setViewportSize(before);
}

/** Waits until the page has reacted to its size, and nothing moves any more. */
async function settled(page: Page): Promise<void> {
  await page.evaluate(async () => {
    for (let frame = 0; frame < 2; frame++) await new Promise(requestAnimationFrame);
    for (const one of document.getAnimations()) if (one.effect?.getTiming().iterations !== Infinity) one.finish();
  });
}
