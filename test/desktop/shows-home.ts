import { chromium, expect } from '@playwright/test';
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

/**
 * A smoke test of a packaged app. Usage, with Node 24: `node test/desktop/shows-home.ts PROGRAM [ARGUMENT…]`. Starts
 * the app, and fails unless it shows the Home screen with the recipes from its backend. Electron's fuses disable Node's
 * inspector, so Playwright connects to Chromium's debugging port instead of using its Electron launcher.
 */
const [program = '', ...args] = process.argv.slice(2);
const timeout = 60_000;
const app = spawn(program, [...args, '--remote-debugging-port=0'], { stdio: ['ignore', 'ignore', 'pipe'] });
let timer: NodeJS.Timeout | undefined;
try {
  const address = await new Promise<string>((resolve, reject) => {
    timer = setTimeout(() => reject(new Error(`${program} opened no port within ${timeout / 1000} s.`)), timeout);
    app
      .on('error', reject)
      .on('close', (code, signal) => reject(new Error(`${program} ended with ${signal ?? code}.`)));
    createInterface({ input: app.stderr }).on('line', (line) => {
      console.error(line);
      const debuggerUrl = /^DevTools listening on (ws:\S+)/.exec(line)?.[1];
      if (debuggerUrl !== undefined) resolve(debuggerUrl);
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
  // The app's child processes may keep the pipe open.
  app.stderr.destroy();
  app.unref();
}
