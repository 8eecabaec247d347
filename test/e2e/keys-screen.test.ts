import { expect, type Page } from '@playwright/test';
import { healthy, nodeOn, openScreen, typed } from './lab/screen.ts';
import { record } from './lab/record.ts';
import { labView } from './lab/views.ts';
import { test } from './layout/test.ts';

/** The modifier bits of the DevTools protocol. */
const [alt, ctrl, meta, shift] = [1, 2, 4, 8];

/** Presses a key of any layout in Chromium. Playwright's own keyboard has only the US layout. */
async function pressKey(
  page: Page,
  key: {
    key: string;
    code: string;
    windowsVirtualKeyCode: number;
    modifiers?: number;
    text?: string;
    commands?: string[];
  },
): Promise<void> {
  const session = await page.context().newCDPSession(page);
  await session.send('Input.dispatchKeyEvent', { ...key, type: 'rawKeyDown' });
  if (key.text !== undefined) await session.send('Input.dispatchKeyEvent', { ...key, type: 'char' });
  await session.send('Input.dispatchKeyEvent', { ...key, type: 'keyUp' });
  await session.detach();
}

async function openTerminal(page: Page, platform: string) {
  await page.addInitScript((name) => Object.defineProperty(navigator, 'platform', { get: () => name }), platform);
  const server = await openScreen(page);
  await nodeOn(page, 'node-1').locator('b').first().dblclick();
  await expect(page.locator('.pane.left')).toContainText('root@node-1');
  await expect(page.locator('.xterm-helper-textarea')).toBeFocused();
  return { server, readInput: () => typed(server).join('').replaceAll('node-1: ', '') };
}

test('on Windows, AltGr types into a terminal, and other layouts reach the shortcuts', async ({ page }) => {
  const { server, readInput } = await openTerminal(page, 'Win32');
  server.record(record(labView(healthy), 'node-1'));
  const germanBracket = { key: '[', text: '[', code: 'Digit8', windowsVirtualKeyCode: 56, modifiers: ctrl | alt };
  await pressKey(page, germanBracket);
  await pressKey(page, { key: '²', text: '²', code: 'Digit2', windowsVirtualKeyCode: 50, modifiers: ctrl | alt });
  await expect.poll(readInput).toBe('[²');
  const backToLive = page.getByRole('button', { name: 'Back to live' });
  await expect(backToLive).toHaveCount(0);

  // Ctrl+Shift+2 on a French keyboard.
  await pressKey(page, { key: '2', code: 'Digit2', windowsVirtualKeyCode: 50, modifiers: ctrl | shift });
  await expect(page.getByRole('tab', { name: 'Recorder' })).toHaveAttribute('aria-selected', 'true');
  await nodeOn(page, 'node-2').focus();
  for (const key of [germanBracket, { key: 'х', code: 'BracketLeft', windowsVirtualKeyCode: 219 }]) {
    await pressKey(page, key);
    await expect(backToLive.first()).toBeVisible();
    await page.keyboard.press('Escape');
    await expect(backToLive).toHaveCount(0);
  }

  // Ctrl+Shift+P on a Dvorak keyboard.
  await pressKey(page, { key: 'P', code: 'KeyR', windowsVirtualKeyCode: 80, modifiers: ctrl | shift });
  const search = page.getByRole('combobox');
  await expect(search).toBeFocused();
  const session = await page.context().newCDPSession(page);
  await session.send('Input.imeSetComposition', { text: 'l', selectionStart: 1, selectionEnd: 1 });
  const activeOption = await search.getAttribute('aria-activedescendant');
  for (const key of ['ArrowDown', 'Enter', 'Escape'])
    await pressKey(page, { key, code: key, windowsVirtualKeyCode: 229 });
  await session.send('Input.insertText', { text: 'l' });
  await expect(search).toHaveAttribute('aria-activedescendant', activeOption ?? '');
  await page.keyboard.type('ogs');
  await expect(search).toHaveValue('logs');
});

test('on a Mac, shortcuts and their labels have Cmd, and a terminal gets Ctrl and Option', async ({ page }) => {
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  const { readInput } = await openTerminal(page, 'MacIntel');
  for (const chord of ['Control+c', 'Control+f', 'Control+3']) await page.keyboard.press(chord);
  await pressKey(page, { key: '[', text: '[', code: 'Digit5', windowsVirtualKeyCode: 53, modifiers: alt });
  await expect.poll(readInput).toBe('\x03\x06\x1b[');

  await page.keyboard.press('Meta+a');
  await page.keyboard.press('Meta+c');
  await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toContain('root@node-1');
  await page.evaluate(() => navigator.clipboard.writeText('pasted'));
  // A Mac attaches the editing command to the key, and Chromium runs it unless the page has prevented that.
  await pressKey(page, { key: 'v', code: 'KeyV', windowsVirtualKeyCode: 86, modifiers: meta, commands: ['paste'] });
  await expect.poll(readInput).toMatch(/pasted$/);

  // The second time, the search bar is already open.
  for (let time = 0; time < 2; time++) {
    await page.locator('.xterm-helper-textarea').press('Meta+f');
    await expect(page.getByRole('searchbox')).toBeFocused();
  }
  await page.keyboard.press('Escape');
  await page.keyboard.press('Meta+j');
  await expect(page.getByRole('button', { name: 'Show the dock' })).toHaveAttribute('title', 'Show the dock (Cmd+J)');
  const paletteButton = page.getByRole('button', { name: 'Search, or run a command' });
  await expect(paletteButton).toHaveAttribute('aria-keyshortcuts', 'Meta+Shift+P');
  await expect(paletteButton.locator('kbd')).toHaveText(['Cmd', '⇧', 'P']);
  await page.keyboard.press('Meta+Shift+p');
  await page.getByRole('combobox').fill('keyboard shortcuts');
  await page.keyboard.press('Enter');
  const labels = page.getByRole('dialog', { name: 'Keyboard shortcuts' }).locator('kbd');
  await expect(labels.filter({ hasText: 'Cmd+F' })).toBeVisible();
  await expect(labels.filter({ hasText: /Ctrl|Alt/ })).toHaveCount(0);
});
