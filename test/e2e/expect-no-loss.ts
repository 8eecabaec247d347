import { expect, test, type Locator } from '@playwright/test';
import { violationAnnotation } from '../runner/safety.ts';

/** Waits until a drill's panel has counted the lost writes, and expects none. No retry excuses a loss. */
export async function expectNoLostWrite(panel: Locator, timeout?: number): Promise<void> {
  await expect(panel).toContainText(/Lost\s*(none|\d)/, timeout === undefined ? {} : { timeout });
  const text = (await panel.textContent()) ?? '';
  if (/Lost\s*\d/.test(text)) test.info().annotations.push({ type: violationAnnotation, description: 'lost-write' });
  expect(text).toMatch(/Lost\s*none/);
}
