import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { expect, type Page } from '@playwright/test';
import type { AxeResults, RunOptions } from 'axe-core';

const source = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** The axe rules whose result depends on the colour theme. */
export const ofColours = ['color-contrast', 'link-in-text-block'];

/**
 * Expects axe to find no serious or critical problem on the current page.
 * @param where e.g. `Home, dark`
 * @param rules runs only these rules; all rules take twice as long as {@link ofColours}
 */
export async function expectAccessible(page: Page, where: string, rules?: string[]): Promise<void> {
  // `evaluate` is not affected by the page's content security policy. Load axe only once per page, because this takes a
  // third of the time.
  if (!(await page.evaluate(() => 'axe' in globalThis))) await page.evaluate(source);
  // Colours have the wrong contrast while they change, e.g. to another theme.
  await page.waitForFunction(() => document.getAnimations().every((one) => !(one instanceof CSSTransition)));
  const { violations } = await page.evaluate(
    (options) => (globalThis as unknown as { axe: { run(options: RunOptions): Promise<AxeResults> } }).axe.run(options),
    // Describe only violations in full, because describing everything else would take most of the time.
    { resultTypes: ['violations' as const], ...(rules === undefined ? {} : { runOnly: rules }) },
  );
  const bad = violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .map(({ id, nodes }) => ({
      id,
      at: nodes.map(({ target, failureSummary }) => `${target.join(' ')}: ${failureSummary}`),
    }));
  expect(bad, `axe on ${where}`).toEqual([]);
}
