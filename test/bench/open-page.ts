import { setTimeout } from 'node:timers/promises';
import type { Page } from '@playwright/test';

const attempts = 20;

/**
 * Begins to load a page. Chromium cancels the request if a network of this machine appears or goes meanwhile, which
 * goes on for some seconds after a deploy. Until the document has come, none of Quorate's code can help, so this asks
 * again, as the browser's error page does.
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
