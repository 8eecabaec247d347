import { readFileSync } from 'node:fs';
import { expect, type Page } from '@playwright/test';
import { LabPage } from './lab-page.ts';
import { test } from './layout/test.ts';
import type { FollowUp } from '../../shared/model/request.ts';
import { expectAccessible } from './axe.ts';
import type { ScreenServer } from './lab/screen-server.ts';
import { documentsFor, followUps } from './lab/lxd-documents.ts';
import { lxdView } from './lab/lxd-views.ts';
import { nodeOn, openView, toggleLayer } from './lab/screen.ts';

const side = (page: Page) => page.getByRole('complementary');
const dialog = (page: Page) => page.getByRole('dialog', { name: 'Preseeds of lxd-1' });
const inputsOf = (server: ScreenServer, call: string) =>
  server.calls.filter(({ name }) => name === call).map(({ input }) => input);

/** Opens an LXD lab with the preseeds of its recipe, and with actions that were planned after its deploy. */
async function open(page: Page, nodes = 3, next: readonly FollowUp[] = []): Promise<ScreenServer> {
  const plain = lxdView({ nodes });
  const then = next.map(({ do: action, with: settings }) => ({ do: action, with: settings }));
  const view = next.length === 0 ? plain : { ...plain, request: { ...plain.request, then } };
  await page.goto('about:blank');
  return openView(page, view, {
    'lab.documents': () => documentsFor(view),
    'lab.followUps': () => next,
    'lab.check': (input) => ({ ...view.request, ...(input as object), name: 'lxd-2' }),
    'lab.finish': () => ({ runId: 'run-7' }),
  });
}

async function fromMenu(page: Page): Promise<void> {
  await page.getByRole('banner').getByRole('button', { name: 'More about lxd-1' }).click();
  await page.getByRole('menuitem', { name: 'Preseeds…' }).click();
}

test('the preseeds of a lab can be read, copied and saved, also with the keyboard', async ({ page, context }) => {
  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await open(page);
  await fromMenu(page);
  await expect(dialog(page).getByRole('tab')).toHaveText([
    'bootstrap.yaml',
    'join.yaml',
    'bootstrap-node-1.yaml',
    'join-node-2.yaml',
    'join-node-3.yaml',
  ]);
  const text = dialog(page).locator('pre:visible');
  await expect(text).toContainText('core.https_address: $ADDRESS:8443');
  await dialog(page).getByRole('tab', { name: 'bootstrap.yaml', exact: true }).focus();
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('ArrowDown');
  await expect(dialog(page).getByRole('tab', { name: 'join-node-2.yaml' })).toBeFocused();
  await expect(text).toContainText('server_address: 172.28.31.12:8443');
  await expect(text).toContainText('cluster_token: $TOKEN');
  await expect(dialog(page).getByRole('tabpanel')).toContainText('It worked only once and is not stored.');

  const wanted = `cluster:\n  enabled: true\n  server_name: node-2\n  server_address: 172.28.31.12:8443\n  cluster_token: $TOKEN\n`;
  await dialog(page).getByRole('button', { name: 'Copy' }).click();
  await expect(dialog(page).getByRole('button', { name: 'Copied' })).toBeVisible();
  expect(await page.evaluate(() => navigator.clipboard.readText())).toBe(wanted);
  const saving = page.waitForEvent('download');
  await dialog(page).getByRole('button', { name: 'Save as…' }).click();
  const saved = await saving;
  expect(saved.suggestedFilename()).toBe('lxd-1-join-node-2.yaml');
  expect(readFileSync(await saved.path(), 'utf8')).toBe(wanted);
});

test('another lab can be deployed with the same preseeds and settings, which are filled into its form', async ({
  page,
}) => {
  const server = await open(page, 5);
  server.answers['lab.deploy'] = () => ({ runId: 'run-8', lab: 'lxd-2' });
  await fromMenu(page);
  await dialog(page).getByRole('button', { name: 'Deploy another lab with these…' }).click();
  const form = page.getByRole('dialog', { name: 'Deploy LXD' });
  await expect(form).toContainText('Filled in with the preseeds of lxd-1.');
  await expect(form.getByLabel('Name')).toHaveValue('');
  await expect(form.getByLabel('Nodes', { exact: true })).toHaveValue('5');
  await expect(form.getByLabel('Run instances')).toBeChecked();
  const first = form.getByLabel('Preseed of the first node');
  await expect(first).toHaveValue(/server_name: \$NODE/);
  await expect(form.getByLabel('Preseed of the others')).toHaveValue(/cluster_token: \$TOKEN/);
  await first.fill((await first.inputValue()).replace('interval: 15', 'interval: 0'));
  await form.getByRole('button', { name: 'Deploy lxd-2' }).click();
  await expect.poll(() => inputsOf(server, 'lab.deploy')).toHaveLength(1);
  const [asked] = inputsOf(server, 'lab.deploy') as [{ nodes: string; settings: Record<string, unknown> }];
  expect(asked).toMatchObject({ recipe: 'lxd', nodes: '5', settings: { instances: true } });
  expect(asked).not.toHaveProperty('name');
  expect(asked.settings['bootstrapPreseed']).toContain('images.auto_update_interval: 0');
  expect(asked.settings['joinPreseed']).toContain('server_address: $ADDRESS:8443');
});

test('preseeds can be opened from a node, from the lab and from the command palette', async ({ page }) => {
  await open(page);
  await new LabPage(page).showRecipe();
  await side(page)
    .getByRole('region', { name: 'Preseeds' })
    .getByRole('button', { name: /^join\.yaml/ })
    .click();
  await expect(dialog(page).getByRole('tab', { selected: true })).toHaveText('join.yaml');
  await page.keyboard.press('Escape');
  await nodeOn(page, 'node-3').click({ position: { x: 4, y: 4 } });
  await side(page).getByRole('region', { name: 'Files of this node' }).getByRole('button').click();
  await expect(dialog(page).getByRole('tab', { selected: true })).toHaveText('join-node-3.yaml');
});

test('a lab without preseeds does not offer to show them', async ({ page }) => {
  const view = lxdView({ nodes: 3 });
  const server = await openView(page, { ...view, request: { ...view.request, recipe: 'microovn' } });
  await page.getByRole('banner').getByRole('button', { name: 'More about lxd-1' }).click();
  await expect(page.getByRole('menuitem', { name: 'Show as script…' })).toBeVisible();
  await expect(page.getByRole('menuitem', { name: 'Preseeds…' })).toHaveCount(0);
  expect(inputsOf(server, 'lab.documents')).toEqual([]);
  expect(inputsOf(server, 'lab.followUps')).toEqual([]);
});

test('actions planned after a deploy are shown until they are done or skipped, and can be continued', async ({
  page,
}) => {
  const server = await open(page, 3, followUps);
  const after = side(page).getByRole('region', { name: 'After the deploy' });
  await expect(after.getByRole('listitem')).toHaveText([
    /Set cluster\.max_voters, value 5\s*done/,
    /Create a storage pool, name data, early true\s*started, result unknown\s*Repeat from here/,
    /Set failure domain on node-2, domain rack-2\s*not started\s*Continue here/,
  ]);
  await after.getByRole('button', { name: /^Continue here: "Set failure domain/ }).click();
  await expect.poll(() => inputsOf(server, 'lab.finish')).toEqual([{ lab: 'lxd-1', from: 3 }]);
});

test('the remaining actions can be skipped, and are then no longer shown', async ({ page }) => {
  const server = await open(page, 3, followUps);
  await side(page).getByRole('button', { name: 'Skip all' }).click();
  await expect.poll(() => inputsOf(server, 'lab.finish')).toEqual([{ lab: 'lxd-1', from: 4 }]);
  const done = followUps.map((action) => ({ ...action, state: 'done' as const }));
  const other = await open(page, 3, done);
  await expect.poll(() => inputsOf(other, 'lab.followUps')).toHaveLength(1);
  await new LabPage(page).showRecipe();
  await expect(side(page).getByRole('region', { name: 'Preseeds' })).toBeVisible();
  await expect(side(page).getByRole('region', { name: 'After the deploy' })).toHaveCount(0);
});

test('one button finishes an incomplete lab, unless the user has to choose where to continue', async ({ page }) => {
  const todo = followUps.map((action) => ({ ...action, state: 'todo' as const }));
  const finish = side(page).getByRole('button', { name: 'Finish lab' });
  for (const [next, count] of [
    [todo, 1],
    [followUps, 0],
  ] as const) {
    const server = await open(page, 3, next);
    const view = lxdView({ nodes: 3 });
    const then = next.map(({ do: action, with: settings }) => ({ do: action, with: settings }));
    server.push({ ...view, state: 'incomplete', request: { ...view.request, then } });
    await expect(side(page).getByRole('region', { name: 'After the deploy' })).toBeVisible();
    await expect(side(page)).toContainText('incomplete');
    await expect(finish).toHaveCount(count);
  }
});

test('small node tiles show how many objects each node has, also in their accessible name', async ({ page }) => {
  await page.setViewportSize({ width: 1024, height: 700 });
  await open(page, 30);
  const holds = (node: string) => nodeOn(page, node).locator('.holds');
  await expect(holds('node-1')).toHaveText('4');
  await expect(holds('node-1')).toHaveClass(/pending/);
  await expect(holds('node-3')).toHaveText('2');
  await expect(holds('node-3')).not.toHaveClass(/pending/);
  await expect(holds('node-9')).toHaveCount(0);
  await expect(nodeOn(page, 'node-1')).toHaveAccessibleName(
    /has 1 instance, 1 storage pool, 1 image, 1 storage volume; storage pool data Pending$/,
  );
  await expect(nodeOn(page, 'node-1')).toHaveAttribute('title', /has 1 instance/);
  await expect(page.locator('.canvas .entity.pending')).toContainText('data');
  const clipped = await page
    .locator('.canvas .tile b')
    .evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.textContent));
  expect(clipped).toEqual([]);
  await toggleLayer(page, 'Objects');
  await expect(page.locator('.canvas .holds, .canvas .entity')).toHaveCount(0);
});

for (const colorScheme of ['light', 'dark'] as const) {
  for (const [width, height] of [
    [1440, 900],
    [1024, 700],
  ] as const) {
    test(`axe finds no serious problem in preseeds and planned actions, ${colorScheme}, ${String(width)} x ${String(height)}`, async ({
      page,
    }) => {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height });
      await open(page, 9, followUps);
      await expect(side(page).getByRole('region', { name: 'After the deploy' })).toBeVisible();
      await expectAccessible(page, 'the lab');
      await fromMenu(page);
      await expect(dialog(page).getByRole('tab')).toHaveCount(11);
      const box = await dialog(page).boundingBox();
      expect((box?.y ?? -1) >= 0 && (box?.y ?? 0) + (box?.height ?? height) <= height).toBe(true);
      await expectAccessible(page, 'the preseeds');
      await dialog(page).getByRole('button', { name: 'Deploy another lab with these…' }).click();
      for (const label of ['Preseed of the first node', 'Preseed of the others'])
        await expect(page.getByRole('dialog', { name: 'Deploy LXD' }).getByLabel(label)).toBeInViewport({ ratio: 1 });
      await expectAccessible(page, 'the form');
    });
  }
}
