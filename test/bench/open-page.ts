import { setTimeout } from 'node:timers/promises';
import type { Page } from '@playwright/test';

const attempts = 20;

/**
 * Starts loading a page, with retries. Chromium cancels the request if a network interface of this machine appears or
 * disappears, which keeps happening for some seconds after a deploy. Quorate's own code cannot retry before the
 * document has loaded.
 * @throws the error of the last attempt
 */
export async function openPage(page: Page, url: string): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      await page.goto(url, { waitUntil: 'commit' });
      return;
    } catch (error) {
      // The error page of one attempt can interrupt the next.
      if (attempt === attempts || !/ERR_NETWORK_CHANGED|chrome-error:/.test(String(error))) throw error;
      await setTimeout(250);
    }
  }
}
