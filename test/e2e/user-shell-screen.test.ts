import { expect, type Page } from '@playwright/test';
import { healthy, openView } from './lab/screen.ts';
import { labView } from './lab/views.ts';
import { test } from './layout/test.ts';
import { LabPage } from './lab-page.ts';

const connection = {
  title: 'PostgreSQL',
  port: 5432,
  forward: 'quorate forward demo leader 5432:15432',
  commands: ['PGPASSWORD=$(quorate exec -n demo node-1 -- cat /root/password) psql -U app', `psql -c 'TABLE "T"'`],
};

/** Opens the section Connect in a page that takes itself to be on Windows, until it is reloaded. */
async function openConnectOnWindows(page: Page) {
  await openView(page, { ...labView(healthy), connections: [connection] });
  await page.evaluate(() => void Object.defineProperty(navigator, 'platform', { value: 'Win32' }));
  await new LabPage(page).showRecipe();
  const section = page.getByRole('region', { name: 'Connect' });
  await section.getByRole('heading', { name: 'Connect' }).click();
  return section;
}

test('on Windows, the commands for connecting are for PowerShell, or name the shell that they need', async ({
  page,
}) => {
  const section = await openConnectOnWindows(page);
  await expect(section.locator('code')).toHaveText([
    connection.forward,
    '$env:PGPASSWORD = "$(quorate exec -n demo node-1 "--" cat /root/password)"; psql -U app; $env:PGPASSWORD = $null',
    `psql -c 'TABLE "T"'`,
  ]);
  await expect(section).toContainText('(in a POSIX shell)');
});
