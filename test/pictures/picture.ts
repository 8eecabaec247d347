import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { hostname, userInfo } from 'node:os';
import { join } from 'node:path';
import { expect, type Page } from '@playwright/test';
import { root } from '../e2e/backend.ts';

/**
 * Takes a picture of the page, without focus rings and tooltips of the pointer.
 * @throws if the page shows something of this machine
 */
export async function capture(page: Page): Promise<Buffer> {
  await page.mouse.move(0, 0);
  const png = await page.screenshot({ animations: 'disabled' });
  const text = await page.locator('body').innerText();
  const { username, homedir } = userInfo();
  // Root is also the user in the nodes.
  const ofUser = username === 'root' ? [] : [homedir, `${username}@`];
  expect([root, `@${hostname()}`, ...ofUser].filter((own) => text.includes(own))).toEqual([]);
  return png;
}

/** Writes `docs/pictures/NAME.png`. A palette of 256 colours makes it a third as large. */
export async function save(name: string, png: Buffer): Promise<void> {
  const small = execFileSync('pngquant', ['--nofs', '--strip', '--speed', '1', '-'], { input: png, timeout: 60_000 });
  await writeFile(join(root, 'docs', 'pictures', `${name}.png`), small);
}
