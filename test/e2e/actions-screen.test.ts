import { expect, type Page } from '@playwright/test';
import { test } from './layout/test.ts';
import { expectAccessible } from './axe.ts';
import type { ScreenServer } from './lab/screen-server.ts';
import { poolRun } from './lab/action-run.ts';
import { lxdView } from './lab/lxd-views.ts';
import { record } from './lab/record.ts';
import { nodeOn, openView } from './lab/screen.ts';
import { LabPage } from './lab-page.ts';
import { close } from './layout/walk.ts';

const openMenu = (page: Page) => new LabPage(page).openActions();
/** @param group the folded group that has the action */
const choose = async (page: Page, title: string, group?: string) => {
  await openMenu(page);
  if (group !== undefined) await page.getByRole('menuitem', { name: group }).click();
  await page.getByRole('menuitem', { name: title }).click();
};
const actionCalls = (server: ScreenServer) =>
  server.calls.filter(({ name }) => name === 'lab.action').map(({ input }) => input);

test('a lab whose recipe has no actions has no menu for them', async ({ page }) => {
  const view = lxdView({ nodes: 3 });
  await openView(page, { ...view, request: { ...view.request, recipe: 'microovn' } });
  await page.getByRole('button', { name: 'More about lxd-1' }).click();
  await expect(page.getByRole('menuitem', { name: 'Show as script…' })).toBeVisible();
  await expect(page.getByRole('menuitem', { name: 'Actions' })).toHaveCount(0);
});

test('an action can be found, filled in and started with the keyboard, and its steps stay next to the canvas until they are closed', async ({
  page,
}) => {
  const server = await openView(page, lxdView({ nodes: 3 }));
  server.answers['lab.action'] = () => ({ runId: 'run-7' });
  server.run(poolRun('running'));
  await page.getByRole('button', { name: 'More about lxd-1' }).press('Enter');
  await expect(page.getByRole('menuitem', { name: 'Actions' })).toBeFocused();
  await page.keyboard.press('ArrowRight');
  // Try again, because a menu forgets typed letters after a second, and a busy machine may need that long for one.
  await expect(async () => {
    await page.keyboard.type('create');
    await expect(page.getByRole('menuitem', { name: 'Create a storage pool…' })).toBeFocused({ timeout: 1500 });
  }).toPass();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('dialog', { name: 'Create a storage pool' })).toContainText('Defined on each member');
  await expect(page.getByLabel('Name')).toBeFocused();
  await page.keyboard.type('fast');
  await page.keyboard.press('Enter');
  const steps = page.getByRole('region', { name: 'Create a storage pool' });
  await expect(steps).toContainText('Step 3 of 3');
  expect(actionCalls(server)).toEqual([{ lab: 'lxd-1', action: 'pool', settings: { name: 'datafast', early: true } }]);
  const box = await page.locator('[data-region="canvas"]').boundingBox();
  expect(box?.width).toBeGreaterThan(600);
  await expect(nodeOn(page, 'node-3')).toBeVisible();
  await expect(steps.getByRole('button', { name: 'Close the steps' })).toHaveCount(0);

  server.run(poolRun('done'));
  await expect(steps).toContainText('failed as expected, exit 1');
  await expect(steps.getByText('Error: Pool not defined on nodes: node-3')).toBeVisible();
  await expect(steps.locator('[data-mark="danger"], .mark.danger')).toHaveCount(0);
  await steps.getByRole('button', { name: 'Close the steps' }).click();
  await expect(steps).toHaveCount(0);
});

test('an invalid setting is explained at its field, which gets the focus, and the other settings are kept', async ({
  page,
}) => {
  const server = await openView(page, lxdView({ nodes: 3 }));
  server.answers['lab.action'] = () => {
    throw Object.assign(new Error(), {
      code: 'input/invalid',
      message: '`value` is 4000: 99 are the most.',
      field: 'settings.value',
      fix: 'Use 5.',
      suggestion: '5',
    });
  };
  await choose(page, 'Set cluster.max_voters…', 'Settings');
  await page.getByLabel('Value').fill('4000');
  await page.keyboard.press('Enter');
  const field = page.getByLabel('Value');
  await expect(field).toHaveAccessibleDescription('Value is 4000: 99 are the most. Use 5.');
  await expect(field).toBeFocused();
  await expect(field).toHaveValue('4000');
  await field.fill('5');
  await expect(field).toHaveAttribute('aria-invalid', 'false');
});

test('an action for a node starts on the selected one, and says what will be lost', async ({ page }) => {
  const server = await openView(page, lxdView({ nodes: 3 }));
  await nodeOn(page, 'node-2').click({ button: 'right', position: { x: 4, y: 4 } });
  await page.getByRole('menuitem', { name: 'Actions' }).click();
  await expect(page.getByRole('menu', { name: 'Actions on node-2' }).getByRole('menuitem')).toHaveCount(4);
  await page.getByRole('menuitem', { name: 'Force-remove a dead member…' }).click();
  const dialog = page.getByRole('dialog', { name: 'Force-remove a dead member · node-2' });
  await expect(dialog).toContainText('Everything the member held');
  await dialog.getByRole('button', { name: 'Cancel' }).click();
  expect(actionCalls(server)).toEqual([]);
  await page.keyboard.press('Control+Shift+P');
  await page.getByRole('combobox').fill('force-remove node-3');
  await expect(page.getByRole('option', { selected: true })).toContainText('Force-remove a dead member on node-3…');
  await page.keyboard.press('Enter');
  await page.getByRole('dialog').getByRole('button', { name: 'Force-remove a dead member' }).click();
  await expect.poll(() => actionCalls(server)).toEqual([{ lab: 'lxd-1', action: 'force-remove', node: 'node-3' }]);
});

test('the menus of the lab and of a node offer only what the backend calls possible', async ({ page }) => {
  const server = await openView(page, lxdView({ nodes: 3 }));
  const possible: Record<string, readonly string[]> = { '': ['pool', 'launch'], 'node-2': ['exec'] };
  server.answers['lab.possibleActions'] = (input) => possible[(input as { node?: string }).node ?? ''] ?? [];
  // A change in the lab, after which the page asks again.
  server.record(record(lxdView({ nodes: 3 }), 'node-1').slice(-1));
  const items = page.getByRole('menu', { name: /^Actions/ }).getByRole('menuitem');
  await openMenu(page);
  await expect(items).toHaveText(['Create a storage pool…', 'Launch an instance…']);
  await close(page, page.getByRole('menu'));
  await nodeOn(page, 'node-2').click({ position: { x: 4, y: 4 } });
  await page.getByRole('button', { name: 'Actions on node-2' }).click();
  await expect(items).toHaveText(['Run a command in one…']);
  await page.keyboard.press('Escape');
  await page.keyboard.press('Control+Shift+P');
  await page.getByRole('combobox').fill('delete an instance');
  await expect(page.getByRole('option', { selected: true })).toContainText('Delete an instance on lxd-1…');
});

test('the answer of an action comes first, and its commands are folded', async ({ page }) => {
  const server = await openView(page, lxdView({ nodes: 3 }));
  server.answers['lab.action'] = () => ({ runId: 'run-7' });
  const run = poolRun('done');
  const note = 'node-3 took over the role, because it is in another failure domain than node-1 and node-2';
  server.run({ ...run, steps: run.steps.map((step) => ({ ...step, note, hasResult: true as const })) });
  await choose(page, 'Create a storage pool…');
  await page.keyboard.press('Enter');
  const steps = page.getByRole('region', { name: 'Create a storage pool' });
  const headline = steps.getByRole('paragraph').filter({ hasText: note });
  await expect(steps.getByRole('button', { expanded: true })).toHaveCount(0);
  await expect(headline).toBeVisible();
  expect(await headline.evaluate((one) => one.scrollWidth <= one.clientWidth), 'nothing is cut off').toBe(true);
});

for (const colorScheme of ['light', 'dark'] as const) {
  test(`axe finds no serious problem in actions, ${colorScheme}`, async ({ page }) => {
    await page.emulateMedia({ colorScheme });
    const server = await openView(page, lxdView({ nodes: 3, called: { 2: 'Offline' }, separate: true }));
    server.answers['lab.action'] = () => ({ runId: 'run-7' });
    server.run(poolRun('done'));
    await expectAccessible(page, 'the lab');
    await openMenu(page);
    await expectAccessible(page, 'the menu');
    await page.getByRole('menuitem', { name: 'Instances' }).click();
    await page.getByRole('menuitem', { name: 'Delete an instance…' }).click();
    await expect(page.getByRole('dialog').getByRole('button', { name: 'Cancel' })).toBeFocused();
    await expectAccessible(page, 'a dialog');
    await page.keyboard.press('Escape');
    await choose(page, 'Create a storage pool…');
    await page.keyboard.press('Enter');
    await expect(page.getByRole('button', { name: 'Close the steps' })).toBeVisible();
    await expectAccessible(page, 'the steps');
  });
}
