import { chromium, expect } from '@playwright/test';
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

/**
 * `node test/desktop/shows-home.ts PROGRAM [ARGUMENT…]`, with Node 24: starts a packaged app, and fails unless it shows
 * Home with the recipes from its backend. The fuses switch Node's inspector off, so Playwright connects to Chromium's
 * port and not through its launcher for Electron.
 */
const [program = '', ...words] = process.argv.slice(2);
const timeout = 60_000;
const app = spawn(program, [...words, '--remote-debugging-port=0'], { stdio: ['ignore', 'ignore', 'pipe'] });
let timer: NodeJS.Timeout | undefined;
try {
  const address = await new Promise<string>((resolve, reject) => {
    timer = setTimeout(() => reject(new Error(`${program} opened no port within ${timeout / 1000} s.`)), timeout);
    app
      .on('error', reject)
      .on('close', (code, signal) => reject(new Error(`${program} ended with ${signal ?? code}.`)));
    createInterface({ input: app.stderr }).on('line', (line) => {
      console.error(line);
      const found = /^DevTools listening on (ws:\S+)/.exec(line)?.[1];
      if (found !== undefined) resolve(found);
    });
  });
  const browser = await chromium.connectOverCDP(address);
  const [context] = browser.contexts();
  const page = context?.pages()[0] ?? (await context?.waitForEvent('page', { timeout }));
  if (page === undefined) throw new Error(`${program} has no window.`);
  await expect(page.getByRole('heading', { name: 'Deploy a cluster' })).toBeVisible({ timeout });
  await expect(page.getByRole('article', { name: 'MicroOVN' })).toBeVisible({ timeout });
  console.log(`${program} shows Home.`);
  await browser.close();
} finally {
  clearTimeout(timer);
  app.kill();
  // Its child processes may keep the pipe open.
  app.stderr.destroy();
  app.unref();
}
