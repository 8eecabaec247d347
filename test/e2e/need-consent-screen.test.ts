import { expect, type Page } from '@playwright/test';
import { LabError } from '../../shared/errors.ts';
import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import type { ScreenServer } from './lab/screen-server.ts';
import { healthy, openView } from './lab/screen.ts';
import { labView, recipe } from './lab/views.ts';
import { test } from './layout/test.ts';

const needToAllow = { recipe: recipe.kind, need: 'containers' };
const privilege = 'SYS_ADMIN, loop devices, no seccomp filter, full /proc: run instances inside the nodes';
const buildCard = (isGiven: boolean): RecipeCard => ({
  ...recipe,
  privileges: [{ text: privilege, overHost: true, need: 'containers' }],
  consent: { need: 'containers', isGiven },
});
const listInputs = (server: ScreenServer, call: string) =>
  server.calls.filter(({ name }) => name === call).map(({ input }) => input);

/** Opens Home with a backend that refuses the recipe until its need is allowed. */
async function openHome(page: Page, isGiven: boolean): Promise<ScreenServer> {
  const view = labView(healthy);
  const refuse = (): never => {
    throw new LabError('input/unapproved', 'Not allowed.', { needToAllow });
  };
  const isAllowed = () => isGiven || listInputs(server, 'recipe.allow').length > 0;
  const server: ScreenServer = await openView(page, view, {
    'recipe.list': () => [buildCard(isGiven)],
    'recipe.allow': () => undefined,
    'recipe.disallow': () => server.send('recipes', [buildCard(false)]),
    'lab.check': (input) => ((input as { beforeConsent?: true }).beforeConsent ? view.request : refuse()),
    'lab.deploy': () => (isAllowed() ? { lab: view.name, runId: 'run-1' } : refuse()),
  });
  await page.evaluate(() => (location.hash = '#/'));
  return server;
}
const findQuestion = (page: Page) => page.getByRole('dialog', { name: /rights over this machine\?/ });
const openOptions = (page: Page) => page.getByRole('button', { name: /^Options/ }).click();

test('a deploy asks for the need of its recipe, and Enter cancels', async ({ page }) => {
  const server = await openHome(page, false);
  const deploy = page.getByRole('button', { name: `Deploy ${recipe.title}`, exact: true });
  await deploy.click();
  await expect(findQuestion(page)).toContainText(
    new RegExp(`take over this machine.*${privilege}.*Virtual machines`, 's'),
  );
  await expect(findQuestion(page).getByRole('button', { name: 'Cancel' })).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('dialog')).toHaveCount(0);
  expect(listInputs(server, 'recipe.allow')).toEqual([]);
  await deploy.click();
  await expect(findQuestion(page)).toBeVisible();
});

test('the options are valid before the consent, and their deploy continues after it', async ({ page }) => {
  const server = await openHome(page, false);
  await openOptions(page);
  await page
    .getByRole('dialog')
    .getByRole('button', { name: `Deploy ${labView(healthy).request.name}` })
    .click();
  await findQuestion(page).getByRole('button', { name: 'Allow' }).click();
  await expect(page.getByRole('dialog')).toHaveCount(0);
  expect(listInputs(server, 'recipe.allow')).toEqual([needToAllow]);
  expect(listInputs(server, 'lab.deploy')).toHaveLength(2);
});

test('the options withdraw the consent', async ({ page }) => {
  const server = await openHome(page, true);
  await openOptions(page);
  const withdraw = page.getByRole('button', { name: 'Withdraw' });
  await withdraw.click();
  await expect(withdraw).toHaveCount(0);
  expect(listInputs(server, 'recipe.disallow')).toEqual([needToAllow]);
  expect(listInputs(server, 'lab.deploy')).toEqual([]);
});
