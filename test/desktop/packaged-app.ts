import { chromium, type Page } from '@playwright/test';
import { spawn, type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';

const timeout = 60_000;

/**
 * Starts a packaged app, passes its page and its process to `use`, and ends the app afterwards. Electron's fuses
 * disable Node's inspector, so Playwright connects to Chromium's debugging port instead of using its Electron launcher.
 */
export async function withPackagedApp(
  [program = '', ...args]: readonly string[],
  use: (page: Page, app: ChildProcess) => Promise<void>,
): Promise<void> {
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
    await use(page, app);
    await browser.close();
  } finally {
    clearTimeout(timer);
    app.kill();
    // The app's child processes may keep the pipe open.
    app.stderr.destroy();
    app.unref();
  }
}
