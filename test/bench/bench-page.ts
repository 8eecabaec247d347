import { chromiumPath } from '../runner/chromium.ts';
import { chromium, type Browser } from '@playwright/test';
import { createServer } from 'node:http';
import { readFile } from 'node:fs/promises';
import { once } from 'node:events';
import { extname, join } from 'node:path';
import { startBenchServer } from './bench-backend.ts';
import { compare, roundsOr, type Result } from './measure.ts';
import { openPage } from './open-page.ts';

const renderer = join(import.meta.dirname, 'renderer');
const types: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
};

/** Serves the same page as static files, without a backend. */
async function pageWithoutBackend(): Promise<{ url: string; close: () => void }> {
  const server = createServer((request, response) => {
    const path = new URL(request.url ?? '/', 'http://x').pathname;
    readFile(join(renderer, path === '/' ? 'index.html' : path)).then(
      (body) =>
        response.setHeader('content-type', types[extname(path === '/' ? '.html' : path)] ?? 'text/html').end(body),
      () => response.writeHead(404).end(),
    );
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('no port');
  return { url: `http://127.0.0.1:${address.port}/`, close: () => server.close() };
}

/**
 * Milliseconds from navigation until the first paint, and until Home shows its heading and the area of the cards, and
 * reacts to input.
 */
async function open(browser: Browser, url: string): Promise<{ paint: number; usable: number }> {
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 } });
  try {
    const page = await context.newPage();
    await openPage(page, url);
    await page.getByRole('heading', { name: 'Deploy a cluster' }).waitFor();
    return await page.evaluate(async () => {
      const paint = () => performance.getEntriesByName('first-contentful-paint')[0]?.startTime;
      while (paint() === undefined) await new Promise((resolve) => requestAnimationFrame(resolve));
      await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
      return { paint: paint() ?? Number.NaN, usable: performance.now() };
    });
  } finally {
    await context.close();
  }
}

/**
 * First paint with a backend, and a usable Home without an engine. Both are compared with the same page without a
 * backend.
 */
export async function benchStart(): Promise<Result[]> {
  const browser = await chromium.launch({ executablePath: chromiumPath });
  const files = await pageWithoutBackend();
  const webServer = await startBenchServer();
  // An address reserved for documentation (RFC 5737), which never responds.
  const slow = await startBenchServer({ DOCKER_HOST: 'tcp://192.0.2.1:2375' });
  try {
    const without = async (what: 'paint' | 'usable') => (await open(browser, files.url))[what];
    return [
      await compare({
        name: 'first paint',
        unit: 'ms',
        rounds: roundsOr(10),
        bar: 1.5,
        subject: async () => (await open(browser, webServer.url)).paint,
        reference: () => without('paint'),
      }),
      await compare({
        name: 'usable Home, engine silent',
        unit: 'ms',
        rounds: roundsOr(10),
        bar: 1.5,
        subject: async () => (await open(browser, slow.url)).usable,
        reference: () => without('usable'),
      }),
    ];
  } finally {
    webServer.child.kill();
    slow.child.kill();
    files.close();
    await browser.close();
  }
}
