import { createHash } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { extname } from 'node:path';
import { expect, test as base, type Page } from '@playwright/test';
import { contentSecurityPolicy } from '../../electron/lib/security-policy.ts';
import { lab, setScene } from './shell/stage.ts';

/**
 * When a network of the machine appears or goes, as with each node that starts, Chromium cancels the requests and the
 * sockets that are being opened (`ERR_NETWORK_CHANGED`). These tests cancel them in the same places.
 */
const test = base.extend<{ url: string }>({
  url: async ({}, use) => {
    const server = await setScene({ labs: [lab('a', ['running', 'running', 'running'])] });
    await use(server.url);
    await server.close();
  },
});

const built = new URL('../../dist/renderer/', import.meta.url);

async function expectHome(page: Page): Promise<void> {
  await expect(page.getByRole('link', { name: 'a', exact: true })).toBeVisible();
  await expect(page.getByRole('button', { name: 'Deploy OVN on Raft' })).toBeEnabled();
  await expect(page.locator('.cards')).toHaveCSS('display', 'grid');
}

test('the page loads without a reload if its script and its styles are cancelled three times', async ({
  page,
  url,
}) => {
  const requests = { '.js': 0, '.css': 0 };
  await page.route(/\/assets\//, (route) => {
    const type = extname(new URL(route.request().url()).pathname) as keyof typeof requests;
    return ++requests[type] <= 3 ? route.abort('failed') : route.continue();
  });
  await page.goto(url);
  await expectHome(page);
  expect(requests).toEqual({ '.js': 4, '.css': 4 });
});

test('the page shows no problem if its socket is cancelled twice', async ({ page, url }) => {
  await page.addInitScript(() => {
    const shown = new Set<string>();
    let sockets = 0;
    Object.assign(window, { shown });
    new MutationObserver(() => {
      for (const note of document.querySelectorAll('.away, [role="alert"]')) shown.add(note.textContent.trim());
    }).observe(document, { subtree: true, childList: true, characterData: true });
    window.WebSocket = class extends WebSocket {
      constructor(...given: ConstructorParameters<typeof WebSocket>) {
        super(...given);
        if (++sockets <= 2) this.close();
      }
    };
  });
  await page.goto(url);
  await expectHome(page);
  expect(await page.evaluate(() => [...(window as unknown as { shown: Set<string> }).shown].join(''))).toBe('');
});

test('a page with an old token still says so', async ({ page, url }) => {
  await page.goto(url.replace(/token=.*/, 'token=old'));
  await expect(page.getByText('no longer accepts its access token')).toBeVisible();
});

test('the page has no chunks or fonts that it would have to load later, and no worker but that of ELK', async () => {
  const files = (await readdir(new URL('assets', built))).map((name) => name.replace(/-[\w-]{8}\./, '.'));
  // The page works without the pictures of its manual.
  const needed = files.filter((name) => !name.endsWith('.png'));
  expect(needed.toSorted()).toEqual(['elk-worker.min.js', 'index.css', 'index.js']);
});

test('the security policy has the hash of the inline script', async () => {
  const [, script = ''] = /<script>(.*?)<\/script>/s.exec(await readFile(new URL('index.html', built), 'utf8')) ?? [];
  expect(contentSecurityPolicy).toContain(`'sha256-${createHash('sha256').update(script).digest('base64')}'`);
});
