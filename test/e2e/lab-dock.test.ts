import { expect, type Page } from '@playwright/test';
import { test } from './layout/test.ts';
import { terminalCredit } from '../../shared/rpc/terminal-stream.ts';
import { buildKeystrokes } from '../../shared/walkthrough/terminal-keys.ts';
import { history } from './lab/history.ts';
import { labView } from './lab/views.ts';
import { healthy, nodeOn, openScreen, openView, typed } from './lab/screen.ts';
import { lab } from './shell/stage.ts';

test('shells survive tab switches and a reload, and input goes to one or to all of them', async ({ page }) => {
  const server = await openScreen(page);
  await nodeOn(page, 'node-1').locator('b').first().dblclick();
  await expect(page.locator('.xterm-helper-textarea')).toBeFocused();
  await page.keyboard.type('a');
  await nodeOn(page, 'node-2').locator('b').first().dblclick();
  await expect(page.getByRole('tab', { name: 'node-2' })).toHaveAttribute('aria-selected', 'true');
  await expect(page.locator('.pane.left .xterm-helper-textarea')).toBeFocused();
  await page.keyboard.type('b');
  await expect.poll(() => typed(server)).toEqual(['node-1: a', 'node-2: b']);

  server.print('t1', 'while away\r\n');
  await expect(page.getByRole('tab', { name: /node-1.*new output/ })).toBeVisible();
  await page.keyboard.press('Control+1');
  await expect(page.locator('.pane.left')).toContainText('while away');

  await page.reload();
  await expect(page.getByRole('tab')).toHaveCount(5);
  await expect(page.locator('.pane.left')).toContainText('while away');
  expect(server.terminals.size).toBe(2);

  await page.getByRole('button', { name: 'Type in all terminals' }).click();
  await expect(page.locator('[data-region="dock"]')).toContainText('typing in 3 terminals');
  await expect(page.locator('.xterm-helper-textarea:focus')).toHaveCount(1);
  await page.keyboard.type('c');
  await expect
    .poll(() =>
      typed(server)
        .filter((one) => one.endsWith(': c'))
        .sort(),
    )
    .toEqual(['node-1: c', 'node-2: c', 'node-3: c']);
  await expect(page.locator('.pane .xterm').filter({ visible: true })).toHaveCount(3);
  // An automatic response of a terminal goes only to its own program, not to all.
  server.print('t2', '\x1b[6n');
  await expect.poll(() => typed(server).filter((one) => one.includes('\x1b['))).toHaveLength(1);
});

test('output is acknowledged after it was shown, so that the backend can slow down a program', async ({ page }) => {
  const server = await openScreen(page);
  await nodeOn(page, 'node-1').locator('b').first().dblclick();
  await expect(page.locator('.pane.left')).toContainText('root@node-1');
  server.print('t1', 'x'.repeat(200_000));
  await expect.poll(() => Math.max(0, ...server.acked.values())).toBeGreaterThan(200_000 - terminalCredit.ackBytes);
});

test('on a Mac, Option types characters until the user wants Meta; screen readers can read the terminal', async ({
  page,
}) => {
  await page.addInitScript(() => Object.defineProperty(navigator, 'platform', { get: () => 'MacIntel' }));
  const server = await openScreen(page);
  await nodeOn(page, 'node-1').locator('b').first().dblclick();
  const terminal = page.locator('.xterm-helper-textarea');
  await expect(terminal).toBeFocused();
  await page.keyboard.press('Alt+b');
  await page.keyboard.type('x');
  await expect.poll(() => typed(server).at(-1)).toBe('node-1: x');
  expect(typed(server)).not.toContain('node-1: \x1bb');

  const toggle = async (name: string) => {
    await page.locator('.pane.left .xterm').click({ button: 'right' });
    await page.getByRole('menuitemcheckbox', { name }).click();
    await page.keyboard.press('Escape');
  };
  await toggle('Option key is Meta');
  await terminal.focus();
  await page.keyboard.press('Alt+b');
  await expect.poll(() => typed(server).at(-1)).toBe('node-1: \x1bb');

  await expect(page.locator('.xterm-accessibility')).toHaveCount(0);
  await toggle('Screen reader mode');
  await expect(page.locator('.xterm-accessibility')).toContainText('root@node-1');
  await page.reload();
  await expect(page.locator('.xterm-accessibility')).toContainText('root@node-1');
});

const openShell = (page: Page, node: string) => nodeOn(page, node).locator('b').first().dblclick();
const shownPanes = (page: Page) =>
  page.locator('.pane:not(.away)').evaluateAll((panes) => panes.map((pane) => pane.getAttribute('aria-label')));

test('a terminal is split with a terminal, and "Type in all" shows the nodes in their order', async ({ page }) => {
  await openScreen(page);
  await openShell(page, 'node-3');
  await page.getByRole('button', { name: 'Split' }).click();
  await expect.poll(() => shownPanes(page)).toEqual(['node-3', 'node-1']);
  await page.getByRole('button', { name: 'Unsplit' }).click();
  await page.getByRole('button', { name: 'Type in all terminals' }).click();
  await expect.poll(() => shownPanes(page)).toEqual(['node-1', 'node-2', 'node-3']);
});

test('a new lab does not get the terminals of a destroyed one with its name', async ({ page }) => {
  const server = await openScreen(page);
  await openShell(page, 'node-3');
  server.labs([lab('microovn-1', ['running'])]);
  await page.evaluate(() => (location.hash = '#/'));
  await expect(page.getByRole('link', { name: 'microovn-1' })).toBeVisible();
  server.labs([]);
  await expect(page.getByText('No labs yet')).toBeVisible();
  await page.goBack();
  await expect(page.getByRole('tab', { name: 'Command history' })).toBeVisible();
  await expect(page.getByRole('tab', { name: 'node-3' })).toHaveCount(0);
});

test('the dock has room for a table, and can take the place of the canvas', async ({ page }) => {
  await openScreen(page);
  await openShell(page, 'node-1');
  const rows = () => page.locator('.pane.left .xterm-rows > div').count();
  await expect.poll(rows).toBeGreaterThanOrEqual(15);
  await page.getByRole('button', { name: 'Maximise the dock' }).click();
  await expect.poll(rows).toBeGreaterThan(40);
  await page.locator('.xterm-helper-textarea').press('Control+Shift+Enter');
  await expect(nodeOn(page, 'node-1')).toBeInViewport();
  await expect(page.locator('.xterm-helper-textarea')).toBeFocused();
});

test('search counts and highlights its matches', async ({ page }) => {
  const server = await openScreen(page);
  await openShell(page, 'node-1');
  await expect(page.locator('.pane.left')).toContainText('root@node-1');
  server.print('t1', '\r\nvoter\r\nspare\r\nvoter\r\nvoter\r\n');
  await expect(page.locator('.pane.left')).toContainText('spare');
  await page.keyboard.press('Control+Shift+F');
  const result = page.getByRole('search').getByRole('status');
  await page.getByRole('searchbox').fill('voter');
  await expect(result).toHaveText('1 of 3');
  await expect(page.locator('.xterm-find-result-decoration')).not.toHaveCount(0);
  await page.keyboard.press('Enter');
  await expect(result).toHaveText('2 of 3');
  await page.getByRole('searchbox').fill('leader');
  await expect(result).toHaveText('not found');
  expect(typed(server)).toEqual([]);
});

test('in a narrow dock every tab is whole, and the other terminals are in a menu', async ({ page }) => {
  await page.setViewportSize({ width: 1024, height: 700 });
  await openScreen(page, { ...healthy, nodes: 9 });
  const all = page.getByRole('button', { name: 'Type in all terminals' });
  await all.click();
  await all.click();
  await page.getByRole('button', { name: /more terminals/ }).click();
  await page.getByRole('menuitem', { name: 'node-9' }).click();
  await expect(page.getByRole('tab', { name: 'node-9' })).toHaveAttribute('aria-selected', 'true');
  for (const tab of await page.getByRole('tab').all()) {
    await tab.click();
    const isWhole = (one: Element) =>
      [one, ...one.querySelectorAll('.cut')].every((part) => part.scrollWidth <= part.clientWidth);
    expect(await tab.evaluate(isWhole)).toBe(true);
    await expect(tab).toBeInViewport({ ratio: 1 });
  }
});

test('the command history shows the newest change, and each command has its own time', async ({ page }) => {
  const server = await openScreen(page);
  await page.getByRole('tab', { name: 'Command history' }).click();
  await expect(page.getByRole('tabpanel')).toContainText('No changes were recorded');
  server.history = history;
  await page.reload();
  const entries = page.getByRole('tabpanel').getByRole('listitem');
  await expect(page.getByText('The address is in use.')).toBeInViewport();
  await expect(entries.first().locator('.command .took').first()).toHaveText('0.41 s');
  await expect(entries.first().locator('.command .took').last()).toHaveText('1.50 s');
  await expect(entries.nth(1).locator('.took')).toHaveText(/^0\.78 s\s*for all 3$/);
});

test('Run types into a new shell if the last one has ended, and says why if it cannot type', async ({ page }) => {
  const step = { id: 'join', title: 'Join node-3', node: 'node-3', subject: 'node-3', shown: 'join', isDone: false };
  const next = { ...step, kind: 'step', explanation: '', command: 'join' } as const;
  const forming = { isAddition: true, steps: [step], next, nodes: [{ node: 'node-3', state: 'outside' }] } as const;
  const server = await openView(page, { ...labView(healthy), forming });
  await openShell(page, 'node-3');
  await expect(page.locator('.pane.left')).toContainText('root@node-3');
  server.exitShells();
  await expect(page.getByText('This shell has exited.')).toBeVisible();
  const run = page.getByRole('button', { name: 'Run', exact: true });

  server.answers['terminal.open'] = () => Promise.reject({ code: 'engine/unreachable', message: 'No response.' });
  await run.click();
  await expect(page.getByText('The command was not typed on node-3')).toBeVisible();
  await expect(run).toBeEnabled();
  delete server.answers['terminal.open'];
  await run.click();
  await expect.poll(() => typed(server)).toEqual([`node-3: ${buildKeystrokes('join', true)}`]);
  await expect(page.getByRole('tab', { name: 'node-3' })).toHaveCount(1);
});
