import { expect, loaded, test } from './app.ts';
import { expectAccessible } from './axe.ts';
import { startBackend, type Backend } from './backend.ts';
import { sweep } from './docker.ts';
import { LabPage } from './lab-page.ts';
import { expectFitsBoth } from './layout/layout.ts';

let backend: Backend;
let name = '';

test.afterAll(async () => {
  if (name !== '') await sweep(name);
  await backend.close();
});

test('a challenge is solved in a terminal, over a restart of the app, and kept in Results @browser', async ({
  page,
}) => {
  test.setTimeout(400_000);
  backend = await startBackend({});
  await page.goto(backend.address('/'));
  await loaded(page);
  await page.getByRole('button', { name: 'Challenges…' }).click();
  const dialog = page.getByRole('dialog', { name: 'Challenges' });
  await dialog.getByRole('radio', { name: 'Medium' }).check();
  await dialog.getByLabel('Seed').fill('0');
  await expectFitsBoth(page, 'the list of challenges');
  await expectAccessible(page, 'the list of challenges');
  await dialog.getByRole('button', { name: 'Start a challenge in PostgreSQL', exact: true }).click();
  await expect(page).toHaveURL(/#\/lab\/postgres-\d+$/);
  name = page.url().split('/').at(-1) ?? '';

  const lab = new LabPage(page);
  const pane = page.getByRole('region', { name: 'Challenge' });
  await expect(pane).toContainText('every write fails', { timeout: 180_000 });
  await expect(lab.verdict).toHaveText('A challenge hides the status');
  await expect(page.locator('[data-region=incident]')).toHaveCount(0);
  await pane.getByRole('button', { name: 'Check' }).click();
  await expect(pane).toContainText('cannot execute INSERT in a read-only transaction', { timeout: 60_000 });
  await pane.getByRole('button', { name: 'Hint 1 of 3' }).click();
  await expect(pane.getByRole('group', { name: 'Where to look' })).toBeVisible();
  await expect(page.getByRole('button', { name: 'Results', exact: true })).toBeVisible();
  await expect(page.locator('body')).not.toContainText(/default_transaction_read_only|role of clients/i);
  await expectFitsBoth(page, 'a running challenge');
  await expectAccessible(page, 'a running challenge');

  await backend.close('SIGKILL');
  backend = await startBackend({});
  await page.goto(backend.address(`/lab/${name}`));
  await loaded(page);
  await expect(pane.getByRole('button', { name: 'Hint 2 of 3' })).toBeVisible();
  const shell = await lab.openShell('node-1');
  await shell.type('psql -c "ALTER ROLE app RESET ALL"');
  await shell.says('"ALTER ROLEroot@');
  await pane.getByRole('button', { name: 'Check' }).click();
  await expect(pane.getByRole('heading', { name: 'Solved', exact: true })).toBeVisible({ timeout: 180_000 });
  await expect(pane.getByRole('group', { name: 'What you typed' })).toContainText('ALTER ROLE app RESET ALL');
  await expect(lab.verdict).not.toHaveText('A challenge hides the status');
  await expectFitsBoth(page, 'a solved challenge');

  await page.getByRole('button', { name: /^Results/ }).click();
  await page.getByText('Solved with 1 hint').first().click();
  await expect(page.getByRole('heading', { name: 'Solved with 1 hint' })).toBeVisible();
  await expect(page.getByRole('group', { name: 'The cause' })).toContainText('The role of clients is read-only');
});
