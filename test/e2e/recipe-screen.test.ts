import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, type Page } from '@playwright/test';
import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import { expectAccessible } from './axe.ts';
import { dragOver } from './drag.ts';
import type { ScreenServer } from './lab/screen-server.ts';
import { healthy, openView } from './lab/screen.ts';
import { labView, recipe } from './lab/views.ts';
import { LabPage } from './lab-page.ts';
import { test } from './layout/test.ts';
import { failedTest, hash, looked, mistaken, ownCard } from './shell/recipe-folders.ts';

const inputs = (server: ScreenServer, call: string) =>
  server.calls.filter(({ name }) => name === call).map(({ input }) => input);

async function openHome(page: Page, recipes: readonly RecipeCard[] = [recipe]): Promise<ScreenServer> {
  const server = await openView(page, labView(healthy), { 'recipe.list': () => recipes, 'recipe.look': () => looked });
  await page.evaluate(() => (location.hash = '#/'));
  await expect(page.getByRole('button', { name: 'Add a recipe…' })).toBeVisible();
  return server;
}

function recipeFolder(folder: string): string {
  mkdirSync(join(folder, '.git'), { recursive: true });
  writeFileSync(join(folder, '.git', 'HEAD'), 'ref');
  writeFileSync(join(folder, 'recipe.yaml'), 'format: 1');
  return folder;
}
const sent = { files: [{ path: 'recipe.yaml', base64: btoa('format: 1') }] };

test('a dropped folder shows its mistakes, then what it would run, and is only added after approval', async ({
  page,
}, info) => {
  const folder = recipeFolder(info.outputPath('zookeeper'));
  const server = await openHome(page);
  server.answers['recipe.look'] = () => mistaken;
  await (await dragOver(page, page.getByRole('banner'), [folder])).drop();
  await expect(page.getByRole('dialog').getByRole('listitem').first()).toContainText(
    /recipe.yaml:7:3\s*There is no key/,
  );

  server.answers['recipe.look'] = () => looked;
  const choosing = page.waitForEvent('filechooser');
  await page.getByRole('button', { name: 'Choose the folder again…' }).click();
  await (await choosing).setFiles(folder);
  const dialog = page.getByRole('dialog', { name: 'Add the recipe ZooKeeper?' });
  await expect(dialog.getByRole('button', { name: 'Cancel' })).toBeFocused();
  expect(inputs(server, 'recipe.look')).toEqual([sent, sent]);
  await expect(dialog).toContainText('<b>dynamic</b>');
  await expect(dialog.getByRole('listitem').first()).toContainText(/containers\s*dangerous for this machine\s*new/);
  await expect(dialog.getByRole('group', { name: 'Changes of Dockerfile' })).toContainText('+RUN apt-get');
  await expect(dialog).toContainText(/rm -rf \/data.*tool.jar.*not shown.*zoo.cfg removed/s);
  expect(inputs(server, 'recipe.approve')).toEqual([]);

  await dialog.getByRole('button', { name: 'Approve and add' }).click();
  await expect(dialog).toBeHidden();
  expect(inputs(server, 'recipe.approve')).toEqual([{ hash, add: true, trustFolder: false, allow: [] }]);
  server.send('recipes', [recipe, ownCard('zookeeper')]);
  await expect(page.getByRole('group', { name: 'Your recipes' })).toContainText('Recipe not tested');
});

test('a deploy that needs an approval asks for it, and only goes on after it', async ({ page }) => {
  const server = await openHome(page, [ownCard('zookeeper')]);
  server.answers['lab.deploy'] = () =>
    inputs(server, 'recipe.approve').length === 0
      ? Promise.reject({ code: 'input/unapproved', message: 'Not approved.', recipeVersion: hash })
      : { lab: 'microovn-1', runId: 'run-1' };
  const deploy = page.getByRole('button', { name: 'Deploy zookeeper cluster' });
  const dialog = page.getByRole('dialog', { name: 'Run the recipe ZooKeeper?' });
  await deploy.click();
  await dialog.getByRole('button', { name: 'Cancel' }).click();
  await expect(page.getByRole('dialog')).toBeHidden();
  await deploy.click();
  await dialog.getByRole('checkbox', { name: /^Also grant what is dangerous/ }).check();
  await dialog.getByRole('button', { name: 'Approve' }).click();
  await expect(page).toHaveURL(/#\/lab\//);
  expect(inputs(server, 'recipe.approve')).toEqual([{ hash, add: false, trustFolder: false, allow: ['containers'] }]);
  expect(inputs(server, 'lab.deploy')).toHaveLength(3);
});

test('a lab file that names a folder leads to its review, then to the form of that version', async ({ page }) => {
  const server = await openHome(page);
  const lab = { recipe: 'zookeeper', recipeVersion: hash, nodes: 5 };
  server.answers['file.check'] = () => ({ kind: 'lab file', problems: [], notes: [], lab });
  server.answers['recipe.list'] = () => [ownCard('zookeeper')];
  server.answers['lab.check'] = () => ({ ...lab, name: 'zk', memoryMiB: 256, settings: {} });
  await page.locator('input[type="file"]').setInputFiles({ name: 'a.yaml', mimeType: '', buffer: Buffer.from('a') });
  await page.getByRole('button', { name: 'Approve and add' }).click();
  await expect(page.getByRole('button', { name: 'Deploy zk' })).toBeVisible();
  expect(inputs(server, 'lab.check')).toMatchObject([{ recipe: 'zookeeper', recipeVersion: hash, nodes: '5' }]);
});

test('Home lists many own recipes, and asks before it removes one', async ({ page }) => {
  const own = Array.from({ length: 19 }, (_, at) => ownCard(`mine-${at}`, at === 1 ? failedTest : undefined));
  const server = await openHome(page, [recipe, ...own]);
  const cards = page.getByRole('group', { name: 'Your recipes' }).getByRole('article');
  await expect(cards).toHaveCount(19);
  await expect(cards.nth(1)).toContainText('Failed recipe test');
  await page.getByRole('button', { name: 'More about mine-18 cluster' }).click();
  await page.getByRole('menuitem', { name: 'Remove…' }).click();
  expect(inputs(server, 'recipe.remove')).toEqual([]);
  await page.getByRole('button', { name: 'Remove mine-18' }).click();
  await expect.poll(() => inputs(server, 'recipe.remove')).toEqual([{ name: 'mine-18' }]);
});

test('a lab has its own version of a recipe, and says whether that was tested or has changed', async ({ page }) => {
  const view = labView(healthy);
  const listed = { ...recipe, version: { hash: '0f'.repeat(32), origin: 'added' } };
  const server = await openView(
    page,
    { ...view, request: { ...view.request, recipeVersion: hash } },
    { 'recipe.list': () => [listed] },
  );
  const card = { ...recipe, canResize: false, version: { hash, origin: 'lab' } };
  const strip = page.getByRole('region', { name: 'Quorum' });
  server.send('labRecipe', { card });
  await expect(strip).toContainText('Recipe not tested');
  await expect(page.getByRole('button', { name: 'Add node' })).toBeHidden();

  const changed = 'The recipe has changed. This lab keeps its version.';
  server.send('labRecipe', { card: { ...card, version: { ...card.version, test: failedTest } }, changed });
  await expect(strip).toContainText('Failed recipe test');
  await new LabPage(page).showRecipe();
  const section = page.getByRole('region', { name: 'Recipe' });
  for (const text of [changed, 'The leader is paused']) await expect(section.getByText(text)).toBeVisible();
});

test('a group without a leader is healthy, and the error of a status script is quoted', async ({ page }) => {
  const view = labView({ ...healthy, leaders: { cluster: null, nb: null, sb: null } });
  const databases = view.databases.slice(0, 1).map((one) => ({
    ...one,
    traits: { ...one.traits, leaderless: true as const },
    replicas: one.replicas.map((replica) => ({ ...replica, kind: 'voter' as const, leader: null })),
  }));
  const quote = { node: 'node-3', text: 'jq: error: <b>' };
  const warnings = [{ code: 'status/failed' as const, message: 'The status script fails on node-3.', quote }];
  const server = await openView(page, { ...view, databases, warnings });
  server.send('labRecipe', { card: { ...recipe, objects: false } });
  await expect(page.locator('[data-database]')).toContainText(/3 of 3 voting.*needs no leader/s);
  await expect(page.getByRole('region', { name: 'Incident' }).getByRole('blockquote')).toHaveText(quote.text);
  await page.getByRole('button', { name: 'Layers and legend' }).click();
  await expect(page.getByRole('dialog')).not.toContainText('Objects');
});

test('axe finds no problem in the review of a recipe', async ({ page }, info) => {
  await openHome(page, [recipe, ownCard('mine', failedTest)]);
  await expectAccessible(page, 'own recipes');
  await (await dragOver(page, page.getByRole('banner'), [recipeFolder(info.outputPath('zookeeper'))])).drop();
  await expect(page.getByRole('button', { name: 'Approve and add' })).toBeVisible();
  await expectAccessible(page, 'the review');
});
