import { expect, type Page } from '@playwright/test';
import { test } from './layout/test.ts';
import { expectAccessible } from './axe.ts';
import { healthy, openScreen, typed } from './lab/screen.ts';
import { labView } from './lab/views.ts';

const steps = (page: Page) => page.getByRole('region', { name: 'First steps' });

/** As after the first deploy in this browser. */
const asFirstLab = (page: Page) =>
  page.addInitScript(() => {
    if (localStorage.getItem('quorate.firstLab') === null) localStorage.setItem('quorate.firstLab', 'microovn-1');
  });

test('the first lab opens with a shell on node-2, and suggests to look, to break and to repair', async ({ page }) => {
  await asFirstLab(page);
  const server = await openScreen(page);
  await expect(page.getByRole('tab', { name: 'node-2' })).toHaveAttribute('aria-selected', 'true');
  await expectAccessible(page, 'the first steps');

  await steps(page).getByRole('button', { name: 'microovn cluster list' }).click();
  await expect.poll(() => typed(server).join('')).toBe('node-2: microovn cluster list');
  await expect(page.locator('.xterm-helper-textarea')).toBeFocused();

  await expect(steps(page).getByRole('button', { name: 'Nothing to repair' })).toBeDisabled();
  await steps(page).getByRole('button', { name: 'Kill node-1…' }).click();
  await page.getByRole('dialog', { name: 'Kill node-1?' }).getByRole('button', { name: 'Kill node-1' }).click();
  server.push(labView({ ...healthy, fate: { 1: 'killed' } }));
  await steps(page).getByRole('button', { name: 'Start node-1' }).click();
  await expect
    .poll(() => server.calls.filter(({ name }) => name === 'node.act').map(({ input }) => input))
    .toEqual([
      { lab: 'microovn-1', node: 'node-1', action: 'kill' },
      { lab: 'microovn-1', node: 'node-1', action: 'start' },
    ]);
});

test('one click dismisses the suggestions for good', async ({ page }) => {
  await asFirstLab(page);
  await openScreen(page);
  await steps(page).getByRole('button', { name: 'Dismiss these suggestions' }).click();
  await expect(steps(page)).toHaveCount(0);
  await page.reload();
  await expect(page.getByRole('button', { name: 'Break', exact: true })).toBeVisible();
  await expect(steps(page)).toHaveCount(0);
});

test('a lab that is not the first one suggests nothing, and opens no shell', async ({ page }) => {
  const server = await openScreen(page);
  await expect(page.getByRole('button', { name: 'Break', exact: true })).toBeVisible();
  await expect(steps(page)).toHaveCount(0);
  expect(server.terminals.size).toBe(0);
});
